# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Checks a continuous backup that the release starts, this build continues, and the release continues after a rollback.

# Starts the continuous backup if necessary, and returns when a cut has everything that was written before.
store_cut() { # BUILD
  quietly "$1" backup enable --wait
}

# A copy of the bucket has the records that a dump has. A compacted topic is never tiered, so only a cut can have accounts.
check_cut_restore() { # READER WRITER DUMP
  local name
  quietly "$1" backup restore "$work/bucket-of-$2" --topic history,accounts --prefix "cut-$2-" --replay \
    --without-groups --without-schemas
  for name in history accounts; do
    same "records of $name in the cut of the $2 build" "$work/$3/records-of-$name" <(records "$1" "cut-$2-$name")
  done
}

# Runs on the release, after the last write to history by another check.
check_cuts_after_rollback() {
  local topics=(history accounts)
  check_cut_restore old new before-rollback
  say k1=after-rollback | quietly old produce history --key-separator =
  quietly old consume history --group readers --max 100
  dump old "$work/last-cut"
  store_cut old
  passed "after the rollback, the release restores a cut of this build, and continues the backup"
}

# Runs on another cluster, of this build.
check_restored_cuts() {
  cp -R "$work/stored-bucket" "$work/bucket-of-both"
  # A renamed copy needs the deny ACL of accounts.
  quietly new acl deny ann --operation read --topic cut- --prefix
  check_cut_restore new old before
  check_cut_restore new both last-cut
  passed "this build restores cuts of the release, from before the upgrade and after the rollback"
}

# A new cluster with tiering attaches the segments that both builds wrote.
check_recovery_from_cut() {
  [ -z "$quick" ] || return 0
  local topics=("${topics[@]}" open) groups=("${groups[@]}" open)
  up new recovered 1 --secure
  quietly new backup enable "$cluster-bucket"
  quietly new backup restore "$work/bucket-of-new" --attach
  dump new "$work/after-recovery"
  same "content of the cluster that was restored from a cut" "$work/before-rollback" "$work/after-recovery"
  together check_ann check_shop check_roles
  check_tiered new new
  down
  passed "a new cluster has everything of a continuous backup that the release began and this build continued"
}
