#!/usr/bin/env bash
# Shows that no record is lost when a broker crashes. Builds if needed, starts three brokers on loopback, and produces
# the JDK's list of classes while two groups consume it. Halfway through, it kills a partition leader. The consumed records
# are then compared with the produced ones, first in the same process and then in another. Exits with 0 only if they match.
#   quickstart.sh          uses a temporary directory; stops the brokers and deletes their data at the end
#   quickstart.sh --keep   uses .thalweg/local, and leaves the brokers running
# With SKIP_BUILD=1, it uses the previous build.
set -euo pipefail

home=$(CDPATH='' cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
thalweg=$home/deploy/bin/thalweg
topic=jdk-classes
keep=
case "${1:-}" in
  "") ;;
  --keep) keep=yes ;;
  *) echo "usage: quickstart.sh [--keep]" >&2; exit 2 ;;
esac

say() { printf '%s\n' "$@"; }
# BSD wc pads the number.
lines() { wc -l <"$1" | tr -d ' '; }

work=
cluster=
cleanup() {
  local status=$?
  trap - EXIT INT TERM
  if [ -n "$cluster" ] && [ "$status" -ne 0 ]; then
    for log in "$cluster"/broker-*/server.log; do
      if [ -f "$log" ]; then
        { say "--- last lines of $log"; tail -n 20 "$log"; } >&2
      fi
    done
  fi
  if [ -n "$cluster" ] && [ -f "$cluster/cluster.properties" ] && { [ -z "$keep" ] || [ "$status" -ne 0 ]; }; then
    if ! "$thalweg" local down --dir "$cluster" >/dev/null; then
      say "could not stop the cluster; its files remain in $cluster" >&2
      work=
    fi
  fi
  if [ -n "$work" ]; then rm -rf "$work"; fi
  exit "$status"
}
trap cleanup EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

"$home/deploy/build-if-needed.sh" 'deploy/cli:thalweg/lib/thalweg-cli-*.jar'

work=$(mktemp -d)
if [ -n "$keep" ]; then
  # Replace a cluster only if an earlier run created it. That run saved the cluster ID in .thalweg/quickstart.
  kept=$home/.thalweg/local
  noted=$home/.thalweg/quickstart
  if [ -f "$kept/cluster.properties" ]; then
    if ! grep '^cluster.id=' "$kept/cluster.properties" | cmp -s - "$noted"; then
      say "a cluster already exists in $kept" "use it, or delete it and its data with deploy/bin/thalweg local down --delete" >&2
      exit 1
    fi
    "$thalweg" local down --dir "$kept" --delete >/dev/null
  fi
  cluster=$kept
else
  cluster=$work/local
fi

started=$(date +%s)
say "starting three brokers"
"$thalweg" local up --brokers 3 --base-port 0 --dir "$cluster"
[ -z "$keep" ] || grep '^cluster.id=' "$cluster/cluster.properties" >"$noted"
bootstrap=$("$thalweg" local status --dir "$cluster" --output json |
  grep -o '"client":"[^"]*"' | cut -d'"' -f4 | paste -sd, -)
export THALWEG_BOOTSTRAP=$bootstrap THALWEG_PROFILE=none THALWEG_TOKEN_FILE='' THALWEG_CA_FILE=''

say
"$thalweg" quickstart --dir "$cluster" --input "$work/written.tsv"

"$thalweg" consume "$topic" --from earliest --until-end --format '%k\t%v%n' >"$work/read.tsv"
LC_ALL=C sort "$work/written.tsv" >"$work/written.sorted"
LC_ALL=C sort "$work/read.tsv" >"$work/read.sorted"
if ! cmp "$work/written.sorted" "$work/read.sorted"; then
  say "the records read by another process differ from those written: $(lines "$work/read.tsv") of $(lines "$work/written.tsv") lines" >&2
  exit 1
fi
say "another process read $(lines "$work/read.tsv") records: byte for byte what was written"
say "proved in $(($(date +%s) - started)) s"

say
say "Try next:"
if [ -n "$keep" ]; then
  console=$("$thalweg" local status --dir "$cluster" --output json | grep -o '"http":"[^"]*"' | sed -n 1p | cut -d'"' -f4)
  say "  http://$console/ in a browser: topics, records, lag and health"
  say "  export THALWEG_BOOTSTRAP=$bootstrap"
  say "  deploy/bin/thalweg consume $topic --from earliest --max 5 --output json"
  say "  deploy/bin/thalweg group describe audit"
  say "  deploy/bin/thalweg bench produce --topic $topic --records 200000"
  say "Stop it with deploy/bin/thalweg local down --delete."
else
  say "  deploy/quickstart.sh --keep                        # run again and keep the cluster running"
  say "  deploy/bin/thalweg local up                        # three brokers, with a console at http://127.0.0.1:7480/"
  say "  deploy/bin/thalweg topic create orders --partitions 6"
fi
