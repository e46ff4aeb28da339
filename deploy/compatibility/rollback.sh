# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Returns to the release on the same directories and bucket, before the feature level is finalized.

# The start fails after the store is recovered. It uses a copy, so the upgrade still finds what the killed broker left.
check_failed_start() {
  local data=$cluster/broker-1/data
  mv "$data" "$work/killed"
  cp -a "$work/killed" "$data"
  say damaged >"$data/metadata.state"
  ! new local start 1 >"$tmp/out" 2>&1 || fail "this build started with a damaged metadata.state"
  grep -q 'cannot read .*metadata.state' "$cluster/broker-1/server.log" || fail "the start failed too early:" "$(cat "$tmp/out")"
  cp "$work/killed/metadata.state" "$data"
  quietly old local start 1
  same "records after a failed start" "$work/before/records-of-history" <(records old history)
  check_no_damage
  quietly old local kill 1
  rm -rf "$data"
  mv "$work/killed" "$data"
  rm -rf "$cluster-bucket" && cp -R "$work/bucket-of-old" "$cluster-bucket"
  passed "after a failed start of this build, the release runs on the same directory"
}

# A broker takes data that it cannot parse for damage, and a repair from other replicas would hide that.
check_no_damage() {
  ! grep -E 'is damaged|restart of kind LOSSY' "$cluster"/broker-*/server.log >"$tmp/out" ||
    fail "a broker found damage:" "$(head -n 5 "$tmp/out")"
}

write_new_tier() { write_tiered new; }

write_new_history() {
  sample_records new | quietly new produce history --key-separator = --compression zstd
  quietly new consume history --group readers --max 40000
  quietly new user create bob --new-password-file "$work/ann.password"
  quietly new acl allow bob --operation read --topic history
  quietly new quota set bob --produce 1MiB
  quietly new acl allow --role sso:guests --operation describe --topic history
}

# A single broker has no other replica to copy from, and a kill leaves this build's journal to the release.
check_single_rollback() {
  local topics=("${topics[@]}" open) groups=("${groups[@]}" open)
  together write_new_tier write_new_history
  quietly new backup create "$work/new-backups"
  dump new "$work/before-rollback"
  store_cut new
  quietly new local kill 1
  keep_bucket new
  quietly old local start 1
  dump old "$work/after-rollback"
  same "content after the rollback" "$work/before-rollback" "$work/after-rollback"
  check_tiered old new
  check_tier_restore old new
  quietly old backup verify "$work/new-backups"
  check_roles
  checker=old check_topic_defaults
  check_no_damage
  passed "the release reads the directory, the bucket and a backup of a killed broker of this build"
}

write_second_round() {
  write_queues
  write_ended_transactions
}

check_both_tiers() {
  check_tiered old old
  check_tiered old new
  quietly old backup verify "$cluster-bucket"
}

# The load continues from the upgrade. The programs of this round run on the client library of this build.
check_rolling_rollback() {
  local checker=old round=-again application_classpath=${with_api:+$mixed_classpath}
  together write_second_round write_new_tier
  open_transactions
  rm "$work/paused"
  replace_broker new old 3 kill
  replace_broker new old 2 stop
  replace_broker new old 1 kill
  finish_load
  check_open_transactions
  together check_ended_transactions check_upgraded_queues check_both_tiers
  check_no_damage
  passed "after the rollback, the release has the records, offsets, queues, transactions, schemas and tier of both builds"
}

check_second_upgrade() {
  quietly old local down
  quietly new local up --kafka
  await "the cluster is healthy after the second upgrade" is_healthy
  check_load new load
  if has_kcat; then check_load new kafka-load; fi
}
