#!/usr/bin/env bash
# Runs the program of docs/tutorial.md: builds if needed, and starts three brokers on loopback for it.
# Works in a checkout and in an unpacked archive with the SDK. The program's output goes to stdout, and everything else to stderr.
#   tutorial.sh          in a temporary directory; stops the brokers and deletes their data at the end
#   tutorial.sh --keep   leaves the brokers running
# With SKIP_BUILD=1, a checkout uses its previous build.
set -euo pipefail

home=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
thalweg=$home/deploy/bin/thalweg
examples=$home/client-sdk/examples/target
keep=
case "$*" in
  "") ;;
  --keep) keep=yes ;;
  *) echo "usage: tutorial.sh [--keep]" >&2; exit 2 ;;
esac

say() { printf '%s\n' "$@" >&2; }

if [ -f "$thalweg" ]; then
  "$home/deploy/build-if-needed.sh" 'deploy/cli:thalweg/lib/thalweg-cli-*.jar' 'client-sdk/examples:thalweg-examples-*.jar' >&2
else
  thalweg=$home/bin/thalweg
  [ -d "$home/sdk/maven" ] ||
    { say "the tutorial needs the SDK; in $home, run: tar -xzf PATH/thalweg-sdk-VERSION.tar.gz --strip-components 1"; exit 1; }
  command -v mvn >/dev/null || { say "the tutorial needs Maven 3.10 or later, but mvn is not on the PATH"; exit 1; }
fi

work=$(mktemp -d)
cluster=$work/local
cleanup() {
  local status=$?
  trap - EXIT INT TERM
  if [ -n "$keep" ] && [ "$status" -eq 0 ]; then
    exit 0
  elif [ -f "$cluster/cluster.properties" ] && ! "$thalweg" local down --dir "$cluster" >/dev/null; then
    say "could not stop the brokers in $cluster"
    exit 1
  elif [ "$status" -ne 0 ] && [ -d "$cluster" ]; then
    say "the tutorial did not finish; the logs of the brokers are in $cluster"
  else
    rm -rf "$work"
  fi
  exit "$status"
}
trap cleanup EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# An unpacked archive may be read-only, so build a copy. Its pom expects the repository at ../../sdk/maven.
if [ -d "$home/sdk/maven" ]; then
  say "building"
  examples=$work/client-sdk/examples/target
  mkdir -p "$examples"
  ln -s "$home/sdk" "$work/sdk"
  ln -s "$home/client-sdk/examples/src" "$examples/../src"
  cp "$home/client-sdk/examples/pom.xml" "$examples/.."
  (cd "$examples/.." && mvn -B -q -Dstyle.color=never compile >&2)
fi

say "starting three brokers"
"$thalweg" local up --brokers 3 --base-port 0 --dir "$cluster" >&2
bootstrap=$("$thalweg" local status --dir "$cluster" --output json |
  grep -o '"client":"[^"]*"' | cut -d'"' -f4 | paste -sd, -)
say ""

java_home=${THALWEG_JAVA_HOME:-${JAVA_HOME:-}}
"${java_home:+$java_home/bin/}java" -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED \
  -cp "$examples/classes:$examples/lib/*" io.thalweg.example.tutorial.Tutorial \
  "$bootstrap" "$thalweg" local kill --dir "$cluster"

if [ -n "$keep" ]; then
  say "" "Two brokers are still running. To use them:" \
    "  export THALWEG_BOOTSTRAP=$bootstrap" \
    "  export CLUSTER=$cluster"
fi
