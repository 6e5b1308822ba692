{{- /* These are templates because Helm never upgrades the files in crds/. Deleting them would delete all Releases. */}}
{{- if and .Values.crds.install (include "convoy.isClusterWide" .) }}
{{- range $path, $_ := .Files.Glob "files/crds/*.yaml" }}
{{- $crd := $.Files.Get $path | fromYaml }}
{{- $_ := set $crd.metadata "annotations" (dict "helm.sh/resource-policy" "keep") }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
