#!/bin/sh
# Runs test/install in its own network, mount and PID namespaces, so that its pods and addresses can't outlive it.
# Installs what it needs first. Programs that Debian would start as services are only unpacked into .cache/bin.
set -eu
cd "$(dirname "$0")/.."
if [ "$(id -u)" != 0 ]; then
  echo 'error: the installation tests start containers; run `sudo make test-install`' >&2
  exit 1
fi
sh scripts/cluster-tools.sh

if ! command -v ip >/dev/null || ! command -v skopeo >/dev/null || ! python3 -m pip --version >/dev/null 2>&1; then
  apt-get -qq update
  DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends iproute2 skopeo python3-pip >/dev/null
fi

# Takes a package and one of its programs.
unpack() {
  [ -x ".cache/bin/$2" ] && return
  apt-get -qq update
  work=$(mktemp -d)
  chmod 777 "$work"
  (cd "$work" && apt-get -qq download "$1" && dpkg -x ./*.deb .)
  mv "$work/usr/bin/$2" .cache/bin/
  rm -rf "$work"
}
unpack docker-registry docker-registry
unpack prometheus promtool
[ -d .cache/python/kubernetes_validate ] ||
  python3 -m pip install --quiet --disable-pip-version-check --root-user-action=ignore --target .cache/python kubernetes-validate==1.37.0

# These need the network.
node test/real-control-plane/build-control-plane.ts
IMAGE=localhost:5000/convoy node scripts/build-image.ts

exec unshare --net --mount --pid --fork --kill-child --mount-proc sh -ec '
  mount -t tmpfs tmpfs /run
  ip link set lo up
  ip route add local 10.96.0.0/16 dev lo
  ip link add pods type bridge
  ip address add 10.245.0.1/24 dev pods
  ip link set pods up
  vitest run --config vitest.install.config.ts "$@"' sh "$@"
