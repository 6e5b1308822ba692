#!/bin/sh
# Provides redis-server for the tests: the one on PATH, else Debian's. Root installs the package; other users get it unpacked into .cache.
# Prints the reason and exits with 1 if that isn't possible.
set -eu
cd "$(dirname "$0")/.."
program=.cache/bin/redis-server
if "${CONVOY_REDIS_SERVER:-redis-server}" --version >/dev/null 2>&1 || $program --version >/dev/null 2>&1; then exit 0; fi

fail() {
  echo "cannot get redis-server: $1; install it, or set CONVOY_REDIS_SERVER to its path" >&2
  exit 1
}

command -v apt-get >/dev/null || fail 'this system has no apt-get'
mkdir -p .cache/bin

# The server is in redis-tools: redis-check-rdb is the same binary, and acts by the name that it's called by. The package redis-server
# only adds that name and starts a system service, which tests don't need.
if [ "$(id -u)" = 0 ]; then
  echo 'installing redis-tools with apt-get'
  apt-get -qq update || fail 'apt-get update failed'
  DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends redis-tools >/dev/null || fail 'apt-get install failed'
  ln -sf /usr/bin/redis-check-rdb $program
  exit 0
fi

echo 'unpacking redis-tools into .cache/redis'
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/lists/partial"
# A fresh system has no package lists, and only root may write the system's.
apt_get() { apt-get -qq -o Dir::State::Lists="$work/lists" -o Dir::Cache="$work" "$@"; }
apt_get update || fail 'apt-get update failed'
missing=$(apt_get --simulate install --no-install-recommends redis-tools | awk '$1 == "Inst" { print $2 }')
(cd "$work" && apt_get download redis-tools $missing) || fail 'apt-get download failed'
for package in "$work"/*.deb; do dpkg -x "$package" .cache/redis; done
ln -sf redis-check-rdb .cache/redis/usr/bin/redis-server
rm -f $program
cat >$program <<'END'
#!/bin/sh
root=$(cd "$(dirname "$0")/../redis" && pwd)
LD_LIBRARY_PATH="$root/usr/lib/$(uname -m)-linux-gnu" exec "$root/usr/bin/redis-server" "$@"
END
chmod +x $program
$program --version >/dev/null || fail 'the unpacked program does not run'
