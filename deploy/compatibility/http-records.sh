# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Checks the REST port during a rolling upgrade. Only broker 1 is configured to open it.

# Prints the address of the REST port, if the broker logged one at its last start.
rest_address() { # ID
  grep ' client=.* peer=' "$cluster/broker-$1/server.log" | tail -n 1 | sed -n 's/.* rest=\([0-9.:]*\).*/\1/p'
}

# Leaves the response in $tmp/body. Fails after an unexpected 503, which has stored nothing and may be repeated.
post() { # STATUS PATH BODY
  local status
  status=$(curl -q -sS --noproxy '*' --max-time "$timeout_seconds" -o "$tmp/body" -w '%{http_code}' \
    --data-binary "$3" "http://$(rest_address 1)/v1/$2")
  [[ $status = "$1" || $status = 503 ]] || fail "POST $2 returned $status instead of $1:" "$(cat "$tmp/body")"
  [ "$status" = "$1" ]
}

expect_status() { await "POST $2 returns $1 instead of 503" post "$@"; } # STATUS PATH BODY

# The topic is created while this broker is down, so that the release has all replicas.
start_with_rest_port() { # BUILD ID
  quietly old topic create posted --partitions 1 --replicas 2
  THALWEG_LISTENER_REST_BIND=127.0.0.1:0 own_process=yes start_broker "$@"
}

check_rest_forwarding() {
  [ -n "$(rest_address 1)" ] || fail "broker 1 did not open its REST port"
  check_rest_job
  quietly old topic delete posted
}

check_rest_job() {
  local receipt
  quietly old topic describe posted --output json
  grep -q '"leader":[23]' "$tmp/out" || fail "no broker of the release leads the topic:" "$(cat "$tmp/out")"
  expect_status 200 topics/posted/records job
  equal "posted records" job "$(values old posted)"
  await "the REST port delivers the job" receives_job
  receipt=$(sed 's/.*"receipt":"\([^"]*\)".*/\1/' "$tmp/body")
  expect_status 200 queues/posted/acknowledge '{"acks":[{"receipt":"'"$receipt"'","outcome":"accept"}]}'
  passed "the REST port writes, receives and acknowledges through a leader of the release"
}

receives_job() {
  expect_status 200 queues/posted/receive '{"topics":["posted"],"waitMillis":20000}'
  grep -q '"value":"job"' "$tmp/body"
}

check_rest_port_is_closed() {
  equal "REST ports of brokers without the setting" "" "$(rest_address 2)$(rest_address 3)"
  passed "an upgrade does not open the REST port"
}
