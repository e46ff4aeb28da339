# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Upgrades three brokers of the release one at a time, while clients of the release write and read.

# Prints numbered records until the file "enough" exists, and also writes them to a file. Pauses while "paused" exists.
# The rate is 100 per second while "busy" exists, that is, while a broker leaves or rejoins, and otherwise 10 per second.
# On a slow machine, the full rate would starve the starting JVMs, and leave a backlog of minutes.
# Neighboring batches share keys, which reveals a reordering. The keys rotate, so that an ordered queue can catch up.
numbers() { # FILE
  local i=0
  while [ ! -e "$work/enough" ] && [ -d "$work" ]; do
    if [ -e "$work/paused" ]; then sleep 1 && continue; fi
    for _ in {1..10}; do
      i=$((i + 1))
      printf 'k%d=%d\n' $((i % 13 + i / 500 % 10 * 13)) "$i"
    done
    if [ -e "$work/busy" ]; then sleep 0.1; else sleep 1; fi
  done | tee "$1"
}

# The programs are started without a function in between, so that a signal to their process id reaches them.
start_load() {
  local thalweg=(env THALWEG_PROFILE=none "$released/deploy/bin/thalweg")
  quietly old topic create load --partitions 6
  quietly old topic alter load --config local.retention.ms=0
  "${thalweg[@]}" consume load --group readers --timeout "${timeout_seconds}s" --format '%k=%v%n' >"$work/group" 2>"$work/group.err" &
  reader=$!
  "${thalweg[@]}" produce load --key-separator = --timeout "${timeout_seconds}s" < <(numbers "$work/load.sent") >>"$work/produced" 2>&1 &
  producers=($!)
  background=("$reader" "${producers[@]}")
  await "the group has read its first record" test -s "$work/group"
  if has_kcat; then
    quietly old topic create kafka-load --partitions 6
    kcat -b "$(kafka_bootstrap)" -m "$timeout_seconds" -E -P -t kafka-load -K = -X enable.idempotence=true \
      -X message.timeout.ms=$((timeout_seconds * 1000)) < <(numbers "$work/kafka-load.sent") >>"$work/produced" 2>&1 &
    producers+=($!)
    background+=($!)
    # kcat buffers its input, so the lower rate would delay its first record.
    touch "$work/busy"
    await "kcat has written its first record" kafka -C -t kafka-load -o beginning -c 1 -f ''
    rm "$work/busy"
  fi
}

start_listeners() {
  quietly old topic create copies --partitions 3
  start_application Listeners
  await "the queue has delivered its first record" test -s "$cluster/Listeners.out"
}

is_healthy() { new cluster health >"$tmp/health" 2>&1; }

start_broker() { quietly "$1" local start "$2"; } # BUILD ID

replace_broker() { # FROM TO ID stop|kill [START_FUNCTION]
  touch "$work/busy"
  sleep 2
  quietly "$1" local "$4" "$3"
  sleep 2
  rm "$work/busy"
  "${5:-start_broker}" "$2" "$3"
  touch "$work/busy"
  await "the cluster is healthy with the $2 build on broker $3" is_healthy
  rm "$work/busy"
}

read_load() { "$1" consume "$2" --until-end --format '%k=%v%n' >"$tmp/read"; } # BUILD TOPIC

check_load() { # BUILD TOPIC
  read_load "$1" "$2"
  check_read "$2" "$2"
}

# Every record that was sent to the topic is in $tmp/read exactly once, and the records of each key are in order.
check_read() { # TOPIC READ_FROM
  [ -s "$work/$1.sent" ] || fail "nothing was sent to $1"
  same "records in $2" <(LC_ALL=C sort "$work/$1.sent") <(LC_ALL=C sort "$tmp/read")
  awk -F= '$2 <= last[$1] { print "record " $2 " of " $1 " follows " last[$1]; wrong = 1 } { last[$1] = $2 } END { exit wrong }' \
    "$tmp/read" >"$tmp/order" || fail "records in $2 are out of order:" "$(head -n 3 "$tmp/order")"
}

has_whole_load() { cmp -s <(LC_ALL=C sort "$work/load.sent") <(LC_ALL=C sort -u "$1"); } # FILE

load_is_copied() { read_load "$checker" copies && has_whole_load "$tmp/read"; }

# The clients stay connected for the rollback, which must not hide that one of them was stuck on this build.
pause_load() {
  touch "$work/paused"
  await "the group has read every record" has_whole_load "$work/group"
  await_listeners
  check_load new load
  check_tiered new old
}

finish_load() {
  local pid
  touch "$work/enough"
  for pid in "${producers[@]}"; do
    wait "$pid" || fail "a producer failed during the upgrade or the rollback:" "$(tail -n 20 "$work/produced")"
  done
  background=("$reader")
  check_load "$checker" load
  if has_kcat; then check_load "$checker" kafka-load; fi
  await "the group has read every record" has_whole_load "$work/group"
  kill "$reader"
  wait "$reader" || true
  background=()
  passed "rolling upgrade and rollback: of $(cat "$work"/*load.sent | grep -c '') records, none is lost, duplicated or out of order"
  finish_listeners
}

await_listeners() {
  await "the queue has delivered every record" has_whole_load "$cluster/Listeners.out"
  await "the exactly-once listener has copied every record" load_is_copied
}

finish_listeners() {
  await_listeners
  finish_application Listeners
  read_load "$checker" copies
  check_read load copies
  # A queue may deliver a record again.
  awk '!seen[$0]++' "$cluster/Listeners.out" >"$tmp/read"
  check_read load "the queue"
  passed "meanwhile, a listener copied each record exactly once, and a queue delivered each key in order"
}

check_demotion() {
  quietly new broker demote 3
  equal "active brokers in the released command line" 3 "$(old broker list | grep -cw active)"
  check_load old load
  quietly new broker demote 3 --undo
  passed "the released command line works while a broker is degraded"
}

check_feature_level() {
  local level
  level=$(newest_level)
  quietly new cluster features --finalise "$level"
  equal "feature level" "$level" "$(finalized_level)"
  check_load old load
  passed "at feature level $level, the released command line still reads every record"
}

check_kafka_records() {
  local codec
  has_kcat || return 0
  quietly old topic create of-kafka --partitions 1
  for codec in "${codecs[@]}"; do
    sample_records "$codec" | tee -a "$work/of-kafka" | quietly kafka -P -t of-kafka -K = -z "$codec" -X enable.idempotence=true
  done
  old consume of-kafka --until-end --format '%k=%v%n' >"$tmp/got"
  same "records that kcat wrote" "$work/of-kafka" "$tmp/got"
  passed "the released command line reads what kcat wrote in every codec"
}

check_rolling_upgrade() {
  up old rolling 3 --kafka
  check_backup_of_release
  together write_queues write_released_tier
  open_transactions
  start_load
  start_listeners
  replace_broker old new 1 stop start_with_rest_port
  check_rest_forwarding
  replace_broker old new 2 kill
  replace_broker old new 3 stop
  check_rest_port_is_closed
  pause_load
  check_command_line
  check_open_transactions
  check_upgraded_queues
  check_rolling_rollback
  # The rest upgrades the same brokers again, and runs further commands of the release against them.
  if [ -n "$quick" ]; then
    down
    return
  fi
  check_second_upgrade
  check_feature_level
  check_kafka_records
  check_transactions
  check_demotion
  check_schemas
  check_tiering
  down
}
