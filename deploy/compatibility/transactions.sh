# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Checks that clients of the release, which know nothing of transactions, read only committed records.

# Before the feature level is raised, older brokers may still rejoin, and they cannot store transactions.
check_transactions_are_refused() {
  ! new transaction list >"$tmp/out" 2>&1 || fail "transactions are available before the feature level is raised"
  grep -q 'features --finalise' "$tmp/out" || fail "the refusal of transactions names no remedy:" "$(cat "$tmp/out")"
}

check_transactions() {
  quietly old topic create ledger --partitions 1
  quietly "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 -cp "$home/$lib/*" \
    "$home/deploy/compatibility/SampleTransactions.java" "$THALWEG_BOOTSTRAP" ledger
  say plain | quietly old produce ledger
  old consume ledger --until-end >"$work/ledger" 2>"$work/ledger.err" &
  background=($!)
  await "the released client has read up to the open transaction" grep -q second "$work/ledger"
  quietly new transaction abort ledger
  wait "${background[0]}" || fail "the released client failed on a topic with transactions:" "$(cat "$work/ledger.err")"
  background=()
  same "records of a topic with transactions" <(printf '%s\n' first second plain) "$work/ledger"
  passed "the released command line reads committed transactions, and no open or aborted one"
}
