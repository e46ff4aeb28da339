# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Starts the release on a directory with a feature level that it does not support, as an old image tag would.
# The release must exit, and this build must still find everything.

finalized_level() { new cluster features --output json | grep -o '"finalised":[0-9]*' | cut -d: -f2; }

newest_level() { new cluster features --output json | grep -o '"highest":[0-9]*' | cut -d: -f2; }

check_undo() {
  start_application Undone
  quietly new undo --since 10m --yes
  finish_application Undone
  equal "records of undone" "$(seq 6)" "$(new consume undone --from earliest --until-end)"
  passed "a producer of the release continues in a topic whose deletion is undone"
}

check_split() {
  start_application Split
  quietly new topic alter split --partitions 4
  finish_application Split
  passed "a producer and a listener of the release keep the order of keys in a split"
}

# A broker that skips the commands after the finalization loses the new topic, and gets the other topic and the ACL back.
finalize_and_change() { # LEVEL
  quietly new topic create deleted --partitions 1
  quietly new acl allow revoked --operation read --topic history
  quietly new cluster features --finalise "$1"
  equal "feature level" "$1" "$(finalized_level)"
  check_undo
  check_split
  quietly new topic create finalized --partitions 2
  seq 100 | quietly new produce finalized
  quietly new topic delete deleted --yes
  quietly new acl remove revoked --all
}

topic_names() { new topic list --output json | grep -o '"name":"[^"]*"'; }

# `local start` could return before the broker has exited, or kill it.
start_is_refused() {
  local status=0
  env -u THALWEG_BOOTSTRAP -u THALWEG_PROFILE THALWEG_JAVA_OPTS="-Xmx512m $(broker_options)" timeout --kill-after 30 "$timeout_seconds" \
    "$released/deploy/bin/thalweg" server --config "$cluster/broker-1/broker.properties" >"$tmp/out" 2>&1 || status=$?
  [[ $status -gt 0 && $status -lt 124 ]] && grep -q -E 'NEWER_FORMAT|FEATURE_LEVEL_UNSUPPORTED' "$tmp/out" ||
    fail "the release did not refuse a finalized directory (exit code $status):" "$(tail -n 20 "$tmp/out")"
}

check_finalized_directory() {
  local topics=("${topics[@]}" finalized) finalized newest
  quietly old local stop 1
  quietly new local start 1
  finalized=$(finalized_level)
  newest=$(newest_level)
  [ "$finalized" -lt "$newest" ] || return 0
  finalize_and_change "$newest"
  topic_names >"$work/topics"
  dump new "$work/before-refusal"
  equal "number of records in finalized" 100 "$(grep -c '' "$work/before-refusal/records-of-finalized")"
  quietly new local stop 1
  start_is_refused
  quietly new local start 1
  same "topics after a refused start" "$work/topics" <(topic_names)
  dump new "$work/after-refusal"
  same "content after a refused start" "$work/before-refusal" "$work/after-refusal"
  together check_ann check_shop
  passed "a refused start of the release at level $newest changes nothing"
}
