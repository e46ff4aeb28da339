# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Lets the release write fixtures/RELEASE.zip, which ReleasedDataIT reads. Only programs of the release run.
#
#   data/               the data directory of a killed broker, without tiering, because it would name the bucket's path
#   backup/             a full and an incremental backup
#   bucket/, tier-id    a tier and a continuous backup
#   credentials/        the password of ann and the token of shop
#   expected/SOURCE/*   a command with tabs between its words, followed by what it printed on the release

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
  since 0.3.0 || return 0
  expect_json dead-letters . dead-letter list dead-jobs
  for name in ordered unordered; do
    expect_json "queue-$name" '{
      config: .config | with_entries(select(.key | test("^order$|^schedule$|topic.name|count.limit|lock.duration"))),
      partitions: [.partitions[] | {topic, startOffset}]}' queue describe "$name"
  done
}

expect_access_and_schemas() {
  local name
  since 0.2.0 || return 0
  for name in user acl quota; do expect_json "${name}s" . "$name" list; done
  since 0.4.0 || return 0
  expect_json subjects . schema list
  expect_json versions . schema list orders-value --deleted
  expect_json schema . schema get orders-value
}

expect_everything() { # SOURCE
  local directory=$content/expected/$1
  mkdir -p "$directory"
  expect_topics "${topics[@]}"
  expect_groups
  expect_access_and_schemas
}

# Neither retention nor compaction may change a fixture, however old it is.
keep_forever() { # TOPIC...
  local name
  for name in "$@"; do quietly old topic alter "$name" --config retention.ms=-1; done
}

# The stop leaves a snapshot and flushed tables, and the kill a Raft log and a journal with later changes.
write_fixture_directory() {
  write_sample_data
  if since 0.3.0; then topics+=(ordered unordered); fi
  if since 0.2.0; then
    quietly old topic alter accounts --config delete.retention.ms=-1 --config min.compaction.lag.ms=36500d
    quietly old backup create "$content/backup"
  fi
  quietly old local stop 1
  quietly old local start 1
  keep_forever "${topics[@]}"
  quietly old consume history --group readers --until-end
  sample_records last | quietly old produce history --key-separator =
  if since 0.2.0; then
    quietly old backup create "$content/backup"
    expect_everything backup
    mkdir "$content/credentials"
    cp "$work"/{ann.password,shop.token} "$content/credentials"
  fi
  expect_everything data
  quietly old local kill 1
  cp -R "$cluster/broker-1/data" "$content/data"
  # RocksDB's diagnostic logs name the directory.
  find "$content/data" \( -name LOG -o -name 'LOG.old.*' \) -delete
}

write_fixture_bucket() {
  local directory=$content/expected/tier
  # Catalogs name their location, which must not reveal a path of this user.
  fixture_bucket=$(mktemp -d /tmp/thalweg-fixture.XXXXXX)
  quietly old local start 1
  quietly old cluster tiering enable "$fixture_bucket"
  write_tiered old "$fixture_bucket" --config retention.ms=-1
  mkdir -p "$directory"
  expect_topics tiered-old
  expect_access_and_schemas
  if since 0.5.0; then
    topics+=(tiered-old)
    store_cut old
    expect_everything continuous-backup
  fi
  quietly old local kill 1
  tier_id "$fixture_bucket" >"$content/tier-id"
  mv "$fixture_bucket" "$content/bucket"
}

write_fixture() {
  local content=$work/fixture sample_size=400 archive=$home/deploy/compatibility/fixtures/$release.zip
  # The directory stores its ports, so it gets the range that the checks take last.
  local first_port=64000
  # The broker that opens the directory must behave the same before and after a reboot of this machine.
  local THALWEG_JAVA_OPTS="-Dthalweg.boot.id=fixture ${THALWEG_JAVA_OPTS:-}"
  command -v jq >/dev/null || fail "jq is not installed"
  mkdir -p "$content" "${archive%/*}"
  compile_tools "$released" "$home/deploy/compatibility/CommandServer.java"
  if since 0.3.0; then compile_applications; fi
  start_command_server old "$released"
  if since 0.2.0; then up old fixture-cluster 1 --secure --kafka; else up old fixture-cluster 1; fi
  write_fixture_directory
  if since 0.4.0; then write_fixture_bucket; fi
  down old
  stop_command_servers
  ! grep -r -l -F -e "$scratch" -e "$home/" -e "$cache" "$content" >"$tmp/out" || fail "these files name a local path:" "$(cat "$tmp/out")"
  quietly "${JAVA_HOME:+$JAVA_HOME/bin/}jar" --create --no-manifest --file "$work/fixture.zip" -C "$content" .
  [ "$(wc -c <"$work/fixture.zip")" -lt 1000000 ] || fail "the fixture exceeds 1 MB"
  mv "$work/fixture.zip" "$archive"
  passed "wrote ${archive#"$home"/}"
}
