#!/bin/sh
# Pushes dist/image to $IMAGE, tagged with the package's version. Log in with `skopeo login` first if the registry needs it.
set -eu
cd "$(dirname "$0")/.."

fail() {
  echo "error: $1" >&2
  exit 1
}

[ -n "${IMAGE:-}" ] || fail 'IMAGE is not set; run `make image-push IMAGE=localhost:5000/convoy`'
command -v skopeo >/dev/null || fail 'pushing needs skopeo; run `apt-get install skopeo`'
version=$(node -p 'require("./package.json").version')

# Like Docker, allow plain HTTP on the loopback interface.
case $IMAGE in
  localhost[:/]* | 127.0.0.1[:/]*) set -- --dest-tls-verify=false ;;
  *) set -- ;;
esac
skopeo copy --quiet --preserve-digests "$@" "oci:dist/image:$version" "docker://$IMAGE:$version"
echo "pushed $IMAGE:$version"
