# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Lets the release write fixtures/RELEASE.zip, which ReleasedDataIT reads. Only programs of the release run.
#
#   cluster/broker-N/data   three killed brokers, with tiered records, open transactions and a rejected command
#   standby/broker-1/data   a killed standby of that cluster
#   backup/                 a full and an incremental backup
#   bucket/                 the tier and the continuous backup of the cluster
#   credentials/            the password of ann and the token of shop
#   expected/SCOPE/*        a command with tabs between its words, followed by what it printed on the release
#
# The scope tier is what a catalog restores, copy is what every other copy has, and cluster is what came after the copies.

# Stores what a command prints. A jq filter selects the members that depend neither on the time nor on the cluster.
expect() { # NAME FILTER COMMAND...
  (IFS=$'\t' && say "${*:3}") >"$directory/$1"
  if [ -n "$2" ]; then old "${@:3}" | jq -c "$2"; else old "${@:3}"; fi >>"$directory/$1"
}

expect_json() { expect "$1.json" "${@:2}" --output json; } # NAME FILTER COMMAND...

expect_topics() { # TOPIC...
  local name format
  for name in "$@"; do
    format=(--format '%p %o %T %k=%v%n')
    [ "$name" != tiered-old ] || format+=(--value-format schema)
    expect "records-of-$name" '' consume "$name" --until-end "${format[@]}"
    expect_json "settings-of-$name" '{config, partitions: [.partitions[] | {logStart}]}' topic describe "$name"
  done
}

expect_groups() {
  local name
  for name in "${groups[@]}"; do
    expect_json "offsets-of-$name" '{partitions: [.partitions[] | {topic, partition, committed}]}' group describe "$name"
  done
  expect_json dead-letters . dead-letter list dead-jobs
  for name in ordered unordered; do
    expect_json "queue-$name" '{
      config: .config | with_entries(select(.key | test("^order$|^schedule$|topic.name|count.limit|lock.duration"))),
      partitions: [.partitions[] | {topic, startOffset}]}' queue describe "$name"
  done
}

expect_access_and_schemas() {
  local name
  for name in user acl quota; do expect_json "${name}s" . "$name" list; done
  expect_json subjects . schema list
  expect_json versions . schema list orders-value --deleted
  expect_json schema . schema get orders-value
}

expect_copy() {
  local directory=$content/expected/copy
  mkdir -p "$directory"
  together expect_sample_topics expect_groups expect_access_and_schemas
  expect lookup '' get indexed k1
  directory=$content/expected/tier
  mkdir "$directory"
  cp "$content"/expected/copy/{*-of-tiered-old*,users.json,acls.json,quotas.json,subjects.json,versions.json,schema.json} "$directory"
}

expect_sample_topics() { expect_topics "${topics[@]}"; }

# Neither retention nor compaction may change a fixture, however old it is.
keep_forever() { # TOPIC...
  local name
  for name in "$@"; do quietly old topic alter "$name" --config retention.ms=-1; done
}

write_fixture_tier() {
  quietly old cluster tiering enable "$fixture_bucket"
  write_tiered old "$fixture_bucket" --config retention.ms=-1
}

# The stop leaves a snapshot and flushed tables, and the kill a Raft log and a journal with later changes.
write_before_snapshot() {
  write_sample_data write_fixture_tier
  topics+=(ordered unordered tiered-old)
  quietly old topic alter accounts --config delete.retention.ms=-1 --config min.compaction.lag.ms=36500d
  quietly old backup create "$content/backup"
  quietly old local down
  quietly old local up --kafka
  await "the cluster is healthy" old cluster health >/dev/null 2>&1
}

write_copies() {
  keep_forever "${topics[@]}"
  quietly old consume history --group readers --until-end
  sample_records last | quietly old produce history --key-separator =
  expect_copy
  quietly old backup create "$content/backup"
  mkdir "$content/credentials"
  cp "$work"/{ann.password,shop.token} "$content/credentials"
  store_cut old
  write_fixture_standby
}

write_fixture_standby() {
  up_standby
  THALWEG_BOOTSTRAP='' quietly old mirror "${mirror_options[@]}" --replicas 1 --until-end
  keep_killed_brokers standby
  down_standby old
}

# If a replay accepts the rejected command, the topic after-rejection gets other partition uids, and loses its records.
write_after_copies() {
  local directory=$content/expected/cluster
  mkdir "$directory"
  quietly application Rejection
  passed "$(tail -n 1 "$tmp/out")"
  quietly old topic create after-rejection --partitions 3 --config retention.ms=-1
  sample_records after-rejection | quietly old produce after-rejection --key-separator =
  expect_topics after-rejection
  # The timeout has passed by the time that the fixture is opened, so the brokers must then abort the transactions.
  transaction_timeout_seconds=120 open_transactions
  keep_forever open
  say behind | quietly old produce open
  expect records-of-open '' consume open --until-end --read-uncommitted --format '%p %o %T %k=%v%n'
  expect_json topics '[.[] | {name}]' topic list
  prints '"blocksFrom":0' old transaction describe kafka || fail "the transaction is not open"
}

snapshots() { find "$cluster" -name 'snapshot.*' | sort; }

# All brokers die at once, so that none of them sees the others leave.
keep_killed_brokers() { # NAME
  local broker pids
  pids=$(for broker in "$cluster"/broker-*; do head -n 1 "$broker/process"; done)
  # shellcheck disable=SC2086  # One word for each process.
  kill -KILL $pids
  for broker in "$cluster"/broker-*; do
    mkdir -p "$content/$1/${broker##*/}"
    await "${broker##*/} has exited" has_exited "$(head -n 1 "$broker/process")"
    cp -R "$broker/data" "$content/$1/${broker##*/}"
  done
  # RocksDB's diagnostic logs name the directory.
  find "$content/$1" \( -name LOG -o -name 'LOG.old.*' \) -delete
}

has_exited() { [[ $(ps -o stat= -p "$1") != [^Z]* ]]; } # PID

write_fixture_content() {
  up old fixture-cluster 3 --secure --kafka
  write_before_snapshot
  snapshots >"$work/snapshots"
  [ -s "$work/snapshots" ] || fail "the stop has left no snapshot"
  write_copies
  write_after_copies
  keep_killed_brokers cluster
  same "snapshots, which must precede the rejected command" "$work/snapshots" <(snapshots)
  stop_applications
  down old
  mv "$fixture_bucket" "$content/bucket"
}

write_fixture() {
  local content=$work/fixture sample_size=400 archive=$home/deploy/compatibility/fixtures/$release.zip
  local primary_bootstrap mirror_options
  # The directories store their ports, so they get the ranges that the checks take last.
  local first_port=63100
  # The brokers that open the directories must behave the same before and after a reboot of this machine.
  local THALWEG_JAVA_OPTS="-Dthalweg.boot.id=fixture ${THALWEG_JAVA_OPTS:-}"
  command -v jq >/dev/null || fail "jq is not installed"
  mkdir -p "$content" "${archive%/*}"
  # The metadata and the catalogs name this location, which must not reveal a path of this user.
  fixture_bucket=$(mktemp -d /tmp/thalweg-fixture.XXXXXX)
  compile_tools "$released" "$home/deploy/compatibility/CommandServer.java"
  compile_applications
  start_command_server old "$released"
  write_fixture_content
  stop_command_servers
  ! grep -r -l -F -e "$work" -e "$home/" -e "$cache" "$content" >"$tmp/out" || fail "these files name a local path:" "$(cat "$tmp/out")"
  quietly "${JAVA_HOME:+$JAVA_HOME/bin/}jar" --create --no-manifest --file "$work/fixture.zip" -C "$content" .
  [ "$(wc -c <"$work/fixture.zip")" -lt 1500000 ] || fail "the fixture exceeds 1.5 MB"
  mv "$work/fixture.zip" "$archive"
  passed "wrote ${archive#"$home"/}"
}
