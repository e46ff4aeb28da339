# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Checks that clients of the release read only committed records, and that its transactions survive an upgrade.

check_transactions() {
  quietly old topic create ledger --partitions 1
  quietly "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xlog:disable \
    "$(headers_of "$home")" \
    -XX:SharedArchiveFile="$(lib_of "$home")/../classes.jsa" -cp "$(lib_of "$home")/*:$work/tools" \
    SampleTransactions "$THALWEG_BOOTSTRAP" ledger
  say plain | quietly old produce ledger
  await_output "records before an open transaction" "first second" values old ledger
  quietly new transaction abort ledger
  await_output "records of a topic with transactions" "first second plain" values old ledger
  passed "the released command line reads committed transactions, and no open or aborted one"
}

committed_offsets() { # GROUP
  old group describe "$1" --output json | grep -o '"committed":[0-9][0-9]*'
}

# The topic and the group of this name have what applications/Transactions.java committed, and nothing that was aborted.
# The outcome of a transaction can reach its partitions after the producer has learned it.
check_committed() { # NAME RECORDS
  await_output "committed records of $1" "$2" values "$checker" "$1"
  await_output "offset of the group $1" '"committed":1' committed_offsets "$1"
}

write_ended_transactions() { quietly application Transactions ended; }

check_ended_transactions() { check_committed "ended$round" "native kafka"; }

open_transactions() { start_application Transactions open; }

check_open_transactions() {
  quietly "$checker" transaction describe kafka --output json
  grep -q '"blocksFrom":0' "$tmp/out" || fail "the oldest open transaction does not block consumers:" "$(cat "$tmp/out")"
  quietly "$checker" transaction abort kafka-aborted
  finish_application Transactions
  check_committed "open$round" "kafka native native-after kafka-after next"
  passed "transactions that were open during the change of version commit or abort, with their offsets"
}
