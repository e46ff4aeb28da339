# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Starts the release on a directory with a feature level that it does not support, as an old image tag would.
# The release must exit, and this build must still find everything.

# Level 5 has no directory format of its own, so 0.4.0 opens the Raft log of a directory that 0.5.0 has used last.
misreads_level_5() { since 0.4.0 && ! since 0.5.0; }

# Runs on this build.
read_feature_levels() {
  quietly new cluster features
  finalized_level=$(awk 'NR == 1 { print $3 }' "$tmp/out")
  newest_level=$(awk 'END { print $2 }' "$tmp/out")
  [ "$finalized_level" -le "$newest_level" ] || fail "cannot read the feature levels:" "$(cat "$tmp/out")"
}

# A broker that skips the commands after the finalization loses the new topic, and gets the other topic and the ACL back.
finalize_and_change() { # LEVEL NAME
  quietly new topic create "deleted-$2" --partitions 1
  if since 0.2.0; then quietly new acl allow "revoked-$2" --operation read --topic history; fi
  quietly new cluster features --finalise "$1"
  quietly new topic create "$2" --partitions 2
  seq 100 | quietly new produce "$2"
  quietly new topic delete "deleted-$2" --yes
  if since 0.2.0; then quietly new acl remove "revoked-$2" --all; fi
  topics+=("$2")
}

topic_names() { new topic list --output json | grep -o '"name":"[^"]*"'; }

run_0_5_0() {
  local build
  build=$(release_directory "$(commit_of 0.5.0)")
  THALWEG_PROFILE=none own_process=yes quietly launch 0.5.0 "$build" local start 1
  quietly new local stop 1
}

# `local start` could return before the broker has exited, or kill it.
start_is_refused() {
  local status=0
  env -u THALWEG_BOOTSTRAP -u THALWEG_PROFILE THALWEG_JAVA_OPTS="-Xmx512m $(broker_options)" timeout --kill-after 30 "$timeout_seconds" \
    "$released/deploy/bin/thalweg" server --config "$cluster/broker-1/broker.properties" >"$tmp/out" 2>&1 || status=$?
  [[ $status -gt 0 && $status -lt 124 ]] && grep -q -E 'NEWER_FORMAT|OTHER_BROKER|FEATURE_LEVEL_UNSUPPORTED' "$tmp/out" ||
    fail "the release did not refuse a finalized directory (exit code $status):" "$(tail -n 20 "$tmp/out")"
}

check_refused_start() { # LEVEL NAME [FUNCTION]
  finalize_and_change "$1" "$2"
  topic_names >"$work/topics"
  dump new "$work/before-$2"
  equal "number of records in $2" 100 "$(grep -c '' "$work/before-$2/records-of-$2")"
  quietly new local stop 1
  "${3:-true}"
  start_is_refused
  quietly new local start 1
  same "topics after a refused start" "$work/topics" <(topic_names)
  dump new "$work/after-$2"
  same "content after a refused start" "$work/before-$2" "$work/after-$2"
  if since 0.2.0; then together check_ann check_shop; fi
  passed "a refused start of the release at level $1${3:+, after a run of 0.5.0,} changes nothing"
}

check_finalized_directory() {
  [ "$finalized_level" -lt "$newest_level" ] || return 0
  local topics=("${topics[@]}")
  if can_roll_back; then quietly old local stop 1; fi
  quietly new local start 1
  if misreads_level_5; then
    check_refused_start 5 repaired run_0_5_0
    check_refused_start 5 guarded
  fi
  check_refused_start "$newest_level" finalized
}
