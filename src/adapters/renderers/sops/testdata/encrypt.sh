#!/bin/sh
# Encrypts the files of plain/ with the real `sops` (last run with 3.13.1). The identity protects nothing else.
set -eu
cd "$(dirname "$0")"
[ -f test.agekey ] || age-keygen -o test.agekey
other=$(age-keygen 2>/dev/null | age-keygen -y)
SOPS_AGE_RECIPIENTS=$(age-keygen -y test.agekey)
export SOPS_AGE_RECIPIENTS
for file in values.yaml types.yaml config.json app.env app.ini; do sops --encrypt "plain/$file" >"$file"; done
printf '\377\000hunter2' | sops --encrypt --filename-override key.bin /dev/stdin >key.bin
data='^(data|stringData)$'
sops --encrypt --encrypted-regex "$data" --age "$other,$SOPS_AGE_RECIPIENTS" plain/secrets.yaml >secrets.yaml
sops --encrypt --encrypted-regex "$data" --mac-only-encrypted plain/secrets.yaml >mac-only.yaml
sops --encrypt --encrypted-regex '^password$' plain/types.yaml >types-unencrypted.yaml
sops --encrypt --age "$other" plain/values.yaml >other-key.yaml
