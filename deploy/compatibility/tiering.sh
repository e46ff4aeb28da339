# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Enables tiering in the upgraded cluster, and reads the records of the release back from the bucket.

# Small segments and frequent passes, so that a few records leave the disks within seconds.
quick_tiering='-Dthalweg.tier.segment.bytes=16384 -Dthalweg.tier.pass.millis=50'

check_tiering_is_refused() {
  [[ $(new cluster features --output json) = *'"finalised":'[123],* ]] || return 0
  ! new cluster tiering enable "$work/bucket" >"$tmp/out" 2>&1 || fail "tiering was enabled before the feature level was raised"
  grep -q 'features --finalise' "$tmp/out" || fail "the refusal of tiering names no remedy:" "$(cat "$tmp/out")"
}

has_left_the_disks() { [[ $(new topic describe "$1" --output json) = *'"localStart":'[1-9]* ]]; } # TOPIC

check_tiering() {
  quietly new cluster tiering enable "$work/bucket"
  quietly new topic alter load --config local.retention.ms=0
  await "records of the release have left the disks" has_left_the_disks load
  check_load old load
  if has_kcat; then
    kafka -C -t load -e -f '%k=%s\n' >"$tmp/read"
    check_read load "load, as kcat reads it"
  fi
  passed "with tiering, the released command line reads every record, including those in the bucket"
}
