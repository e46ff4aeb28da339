# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Checks a standby that the release fills, and this build continues and promotes. The running cluster is the primary.

on_primary() { cluster=$primary profile=$primary/security/admin.properties THALWEG_BOOTSTRAP=$primary_bootstrap "$@"; }

# The mirror is started without a function in between, so that a signal to its process id reaches it.
start_mirror() { # HOME
  env -u THALWEG_BOOTSTRAP THALWEG_PROFILE=none "$1/deploy/bin/thalweg" mirror "${mirror_options[@]}" \
    --timeout "${timeout_seconds}s" >>"$cluster/mirror.log" 2>&1 &
  background=($!)
}

kill_mirror() {
  kill -KILL "${background[0]}"
  wait "${background[0]}" 2>/dev/null || true
  background=()
}

# A mirror copies an offset after all records of its cut, so the last step shows when the standby has the others.
write_to_primary() { # SUFFIX
  local round=-$1
  write_ended_transactions
  check_ended_transactions
  quietly old acl allow --role "sso:$1" --operation read --topic history
  seq 100 | quietly old produce history
  quietly old consume history --group readers --max 100
}

access_and_offsets() { old acl list --output json && committed_offsets readers; }

standby_has_caught_up() {
  kill -0 "${background[0]}" 2>/dev/null || fail "the mirror has exited"
  [ "$(access_and_offsets 2>&1)" = "$(on_primary access_and_offsets)" ]
}

# Later commands go to the standby. The caller declares primary_bootstrap and mirror_options.
up_standby() {
  primary=$cluster primary_bootstrap=$THALWEG_BOOTSTRAP
  # Keeps the lock on the ports of the primary.
  exec 6>&8
  up old standby 1 --secure
  mirror_options=(--from "$primary/security/admin.properties" --to "$profile" --follow-access)
}

down_standby() { # BUILD
  down "$1"
  cluster=$primary profile=$primary/security/admin.properties THALWEG_BOOTSTRAP=$primary_bootstrap primary=
  exec 8>&6 6>&-
}

check_standby() {
  [ -z "$quick" ] || return 0
  local primary_bootstrap mirror_options
  local topics=("${topics[@]}" ended-old ended-new) groups=("${groups[@]}" ended-old ended-new)
  up_standby

  start_mirror "$released"
  on_primary write_to_primary old
  await "the mirror of the release has copied a cut" standby_has_caught_up
  kill_mirror
  quietly old local kill 1

  quietly new local start 1
  start_mirror "$home"
  on_primary write_to_primary new
  await "the mirror of this build has copied a cut" standby_has_caught_up
  kill_mirror
  quietly new cluster promote

  on_primary dump old "$work/of-primary"
  dump new "$work/of-standby"
  same "content of the promoted standby" "$work/of-primary" "$work/of-standby"
  together check_ann check_shop check_roles
  ! THALWEG_BOOTSTRAP='' old mirror "${mirror_options[@]:0:4}" --until-end >"$tmp/out" 2>&1 ||
    fail "the mirror of the release writes to a promoted cluster"
  grep -q -i promoted "$tmp/out" || fail "the mirror of the release failed for another reason:" "$(cat "$tmp/out")"
  check_no_damage
  down_standby new
  passed "this build continues and promotes a standby of the release, with its transactions, offsets, schemas and access"
}
