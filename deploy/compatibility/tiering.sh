# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Checks tiering in an upgraded cluster, and that each build reads the segments, catalogs and schemas of the other.

# Small segments and frequent passes, so that a few records leave the disks within seconds.
quick_tiering='-Dthalweg.tier.segment.bytes=16384 -Dthalweg.tier.pass.millis=50'

has_left_the_disks() { [[ $(new topic describe "$1" --output json) = *'"localStart":'[1-9]* ]]; } # TOPIC

check_tiering() {
  await "records of the release have left the disks" has_left_the_disks load
  check_load old load
  if has_kcat; then
    kafka -C -t load -e -f '%k=%s\n' >"$tmp/read"
    check_read load "load, as kcat reads it"
  fi
  passed "with tiering, the released command line reads every record, including those in the bucket"
}

# Each record exceeds the minimum size of a segment, so the last one is uploaded too.
tiered_records() { awk -v build="$1" 'BEGIN { for (i = 0; i < 500; i++) printf "{\"%s\":\"%0300d\"}\n", build, i }'; } # BUILD

prints() { [[ $("${@:2}" --output json 2>&1) = *"$1"* ]]; } # TEXT COMMAND...

tier_id() { ls "$1/catalogs" 2>/dev/null; } # BUCKET

# Runs a backup command on the catalog of a bucket, although it may have cuts.
with_catalog() { # BUILD verify|restore BUCKET [OPTION...]
  "$1" backup "${@:2}" --id "tier-$(tier_id "$3")"
}

# Topic tiered-BUILD: its records have a schema of their own, and are only in the bucket. The catalog covers both.
write_tiered() { # BUILD [BUCKET [TOPIC_OPTION...]]
  local topic=tiered-$1
  quietly "$1" schema register "$topic-value" - --type avro <<<'{"type":"record","name":"R","fields":[{"name":"'"$1"'","type":"string"}]}'
  quietly "$1" topic create "$topic" --partitions 1 --config local.retention.ms=0 --config value.schema.validation=id "${@:3}"
  tiered_records "$1" | quietly "$1" produce "$topic" --value-format schema --compression none
  await "all records of $topic have left the disks" prints '"localStart":500' "$1" topic describe "$topic"
  quietly "$1" topic create "after-$topic" --partitions 1
  await "a catalog has the segments of $topic" prints "\"after-$topic\"" with_catalog "$1" verify "${2:-$cluster-bucket}"
}

write_released_tier() {
  quietly old cluster tiering enable "$cluster-bucket"
  write_tiered old
}

check_tiered() { # READER WRITER [PREFIX]
  local topic=${3:-}tiered-$2
  "$1" consume "$topic" --until-end --value-format schema >"$tmp/got" || fail "$1 consume $topic exited with $?"
  same "records of $topic" <(tiered_records "$2") "$tmp/got"
}

# Copies the bucket of a stopped cluster, before the other build replaces the catalog.
keep_bucket() { cp -R "$cluster-bucket" "$work/bucket-of-$1"; } # WRITER

check_tier_restore() { # READER WRITER
  quietly "$1" backup verify "$work/bucket-of-$2"
  quietly with_catalog "$1" verify "$work/bucket-of-$2"
  quietly with_catalog "$1" restore "$work/bucket-of-$2" --topic "tiered-$2" --prefix from- --without-access
  quietly "$1" schema get "from-tiered-$2-value"
  check_tiered "$1" "$2" from-
  passed "the $1 build restores records and schemas from a tier and a catalog of the $2 build"
}
