#!/usr/bin/env bash
# Measures one broker with the Helm chart's heap twice: empty, and with a store of sparse tables. See docs/testing.md.
#   --terabytes N    the size that the store appears to have (20)
#   --partitions N   that share this size (1000)
#   --batches N      in each table of 64 MiB, up to 1000; each has an index row and an extent (64)
#   --families KIND  `bounded` column families, or a `single` one as in a store from before feature level 6 (bounded)
#   --load MB        written and read in each try (4096)
#   --tries N        after one more to warm up (3)
#   --heap SIZE      (512m)
#   --directory DIR  in which a temporary directory is made; its file system must support sparse files ($TMPDIR or /tmp)
# Needs Linux, a JDK, curl and a build (`mvn package -DskipTests`). Keeps the broker's log if it fails.
set -euo pipefail

home=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
lib=$home/deploy/cli/target/thalweg/lib
jdk=${THALWEG_JAVA_HOME:-${JAVA_HOME:-}}
jdk=${jdk:+$jdk/bin/}
terabytes=20 partitions=1000 batches=64 families=bounded load=4096 tries=3 heap=512m directory=${TMPDIR:-/tmp}

usage() { sed -n '2,/^set /s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"; }
fail() { echo "large-store.sh: $*" >&2; exit 1; }

while [ $# -gt 0 ]; do
  case $1 in
    --terabytes | --partitions | --batches | --families | --load | --tries | --heap | --directory)
      [ $# -ge 2 ] || fail "$1 needs a value"
      printf -v "${1#--}" %s "$2"
      shift 2 ;;
    --help) usage; exit 0 ;;
    *) fail "unknown option $1; --help lists the options" ;;
  esac
done
for option in partitions batches load tries; do
  [[ ${!option} =~ ^[1-9][0-9]*$ ]] || fail "--$option must be a positive integer"
done
[[ $families =~ ^(bounded|single)$ ]] || fail "--families must be bounded or single"
[ "$batches" -le 1000 ] || fail "--batches must be at most 1000"
tables=$(awk -v size="$terabytes" 'BEGIN { printf "%d", size * 1e12 / 2 ^ 26 }')
[ $((tables * batches)) -ge "$partitions" ] || fail "--terabytes is too small for a batch in each partition"
[ -d "$lib" ] || fail "$lib is missing; run mvn package -DskipTests"

work=$(mktemp -d "$directory/thalweg-large-store.XXXXXX")
pid=
clean_up() {
  local status=$?
  [ -z "$pid" ] || end_broker KILL
  rm -rf "$work/data"
  if [ "$status" = 0 ]; then rm -rf "$work"; else echo "the broker's log is $work/broker.log" >&2; fi
}
trap clean_up EXIT
trap 'exit 1' INT TERM

free_port() {
  local port
  for port in $(shuf -i 10000-30000 -n 100); do
    grep -q -s ":$(printf %04X "$port") " /proc/net/tcp /proc/net/tcp6 || grep -q -s ":$port\$" "$work/broker.properties" ||
      { echo "$port"; return; }
  done
  fail "found no free port"
}
setting() { sed -n "s/^$1=//p" "$work/broker.properties"; }
configure() {
  local name
  for name in listener.client listener.peer listener.raft listener.kafka listener.registry http; do
    echo "$name.bind=127.0.0.1:$(free_port)" >>"$work/broker.properties"
  done
  voter=1@$(setting listener.peer.bind):$(setting listener.raft.bind | cut -d: -f2)
  printf '%s\n' "cluster.id=$(cat /proc/sys/kernel/random/uuid)" broker.id=1 "data.dir=$work/data" "metadata.voters=$voter" \
    >>"$work/broker.properties"
}

thalweg() {
  THALWEG_PROFILE_DIR=$work/profiles THALWEG_BOOTSTRAP=$(setting listener.client.bind) "$home/deploy/bin/thalweg" "$@"
}
http() { curl -sf -m 60 --noproxy '*' "http://$(setting http.bind)$1" "${@:2}"; }
field() { sed -n "s/.*\"$1\": *\"\{0,1\}\([^\",}]*\).*/\1/p"; }
now_millis() { date +%s%3N; }
seconds_since() { awk -v millis=$(($(now_millis) - $1)) 'BEGIN { printf "%.1f", millis / 1000 }'; }
cpu_millis() { awk -v ticks="$(getconf CLK_TCK)" '{ printf "%d", ($14 + $15) * 1000 / ticks }' "/proc/$pid/stat"; }
is_ready() { http /health/ready -o /dev/null; }
has_scrubbed() { http /metrics | awk '/^thalweg_store_scrubbed_bytes_total/ && $NF > 0 { found = 1 } END { exit !found }'; }

# await CONDITION INTERVAL
await() {
  local end=$((SECONDS + 3600))
  until "$1"; do
    kill -0 "$pid" 2>/dev/null || fail "the broker has ended: $(tail -n 1 "$work/broker.log")"
    [ "$SECONDS" -lt "$end" ] || fail "$1 is still false after an hour"
    sleep "$2"
  done
}
start_broker() {
  THALWEG_JAVA_OPTS="-Xms$heap -Xmx$heap -XX:MaxDirectMemorySize=256m" \
    "$home/deploy/bin/thalweg" server --config "$work/broker.properties" >>"$work/broker.log" 2>&1 &
  pid=$!
  await is_ready 0.2
}
end_broker() {
  kill "-$1" "$pid" || true
  wait "$pid" || true
  pid=
} 2>/dev/null

# note STORE FIGURE VALUE
note() {
  echo "$1: $2: $3"
  printf '%s\t%s\t%s\n' "$@" >>"$work/figures"
}

# try STORE NUMBER: try 0 is not reported.
try() {
  local topic=$1-$2 cpu written read_back
  thalweg topic create "$topic" --partitions 12 --timeout 120s >/dev/null
  cpu=$(cpu_millis)
  written=$(thalweg bench produce --topic "$topic" --records $((load * 1024)) --record-size 1024 --compression none --output json)
  read_back=$(thalweg bench consume --topic "$topic" --output json)
  if [ "$2" != 0 ]; then
    note "$1" "write, MB/s" "$(field megabytesPerSecond <<<"$written")"
    note "$1" "longest write pause, ms" "$(field longestGapMillis <<<"$written")"
    note "$1" "read, MB/s" "$(field megabytesPerSecond <<<"$read_back")"
    note "$1" "longest read pause, ms" "$(field longestGapMillis <<<"$read_back")"
    note "$1" "broker CPU, ms per GB" $((($(cpu_millis) - cpu) * 1024 / load))
  fi
  [ "$2" = "$tries" ] || thalweg topic delete "$topic" --now --yes --timeout 120s >/dev/null
}

measure() {
  local number began
  for number in $(seq 0 "$tries"); do try "$1" "$number"; done
  note "$1" "/metrics, s" "$(http /metrics -o /dev/null -w '%{time_total}')"
  note "$1" "open files" "$(find "/proc/$pid/fd" -mindepth 1 | wc -l)"
  note "$1" "resident memory, MiB" "$(awk '/^VmRSS/ { printf "%d", $2 / 1024 }' "/proc/$pid/status")"
  note "$1" "live heap, MiB" "$("${jdk}jcmd" "$pid" GC.class_histogram | awk '/^Total/ { printf "%.1f", $3 / 2 ^ 20 }')"
  end_broker KILL
  began=$(now_millis)
  start_broker
  note "$1" "ready after kill -9, s" "$(seconds_since "$began")"
  thalweg topic delete "$1-$tries" --now --yes --timeout 120s >/dev/null
}

fill() {
  local sources=$home/broker-node/src/test/java began
  began=$(now_millis)
  "${jdk}javac" -proc:none -d "$work/classes" -cp "$lib/*" "$sources"/io/thalweg/broker/record/SparseBatch.java \
    "$sources"/io/thalweg/broker/storage/rocksdb/{SparseTable,LargeStore}.java
  "${jdk}java" -XX:+UseSerialGC -Xmx$((1024 + tables * batches / 150000))m -cp "$work/classes:$lib/*" \
    io.thalweg.broker.storage.rocksdb.LargeStore "$work/data/logs" "$1" "$tables" "$batches" "${families^^}"
  echo "added $tables tables in $(seconds_since "$began") s; the store takes $(du -sm "$work/data" | cut -f1) MiB of disk"
}

# Prints the median and the range of each figure.
report() {
  awk -F'\t' '
    function summary(key,   n, i, j, v, swap) {
      n = split(values[key], v, " ")
      for (i = 2; i <= n; i++) for (j = i; j > 1 && v[j - 1] + 0 > v[j] + 0; j--) { swap = v[j]; v[j] = v[j - 1]; v[j - 1] = swap }
      return n == 0 ? "-" : n == 1 ? sprintf("%.5g", v[1]) : sprintf("%.5g (%.5g to %.5g)", v[int((n + 1) / 2)], v[1], v[n])
    }
    !($2 in seen) { seen[$2]; names[++count] = $2 }
    { values[$1 $2] = values[$1 $2] " " $3 }
    END { for (i = 1; i <= count; i++) printf "| %s | %s | %s |\n", names[i], summary("empty" names[i]), summary("large" names[i]) }
  ' "$work/figures"
}

configure
start_broker
topic_id=$(thalweg topic create history --partitions "$partitions" --config retention.ms=604800000 --timeout 120s --output json |
  field topicId)
measure empty
end_broker TERM

fill "$topic_id"
began=$(now_millis)
start_broker
await has_scrubbed 2
note large "start until the first scrub, s" "$(seconds_since "$began")"
measure large
# Retention must not overtake the reader, which reads the size of a load or half of the store.
thalweg topic alter history --config retention.ms=-1 --timeout 120s >/dev/null
oldest=$(thalweg bench consume --topic history --output json \
  --records $((load / 64 < tables / 2 ? load * batches / 64 + 1 : tables * batches / 2 + 1)))
note large "read of the oldest records, MB/s" "$(field megabytesPerSecond <<<"$oldest")"
! grep -i -m 3 'damaged' "$work/broker.log" || fail "the broker has reported damage"

printf '\n| | Empty | %s TB |\n|---|---:|---:|\n' "$terabytes"
report
