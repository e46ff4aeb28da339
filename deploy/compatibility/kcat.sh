# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Runs kcat, the Kafka client of the checks.

find_kcat() {
  has_kcat && return
  [ "${CI:-}" != true ] || fail "kcat is not installed, and no check may be skipped with CI=true"
  say "SKIPPED: every check with a Kafka client, because kcat is not installed"
}

has_kcat() { command -v kcat >/dev/null; }

# Prints the addresses of the Kafka ports, as the brokers logged them at their last start.
kafka_bootstrap() {
  local log
  for log in "$cluster"/broker-*/server.log; do
    grep -o 'kafka=[0-9.:]*' "$log" | tail -n 1 | cut -d= -f2
  done | paste -sd, -
}

kafka() { timeout $((2 * timeout_seconds)) kcat -b "$(kafka_bootstrap)" -m "$timeout_seconds" -q "$@"; }

# Connects to a secured cluster as the user ann of sample-data.sh.
kafka_as_ann() {
  kafka -X security.protocol=SASL_SSL -X ssl.ca.location="$cluster/security/ca.crt" \
    -X sasl.mechanism=SCRAM-SHA-512 -X sasl.username=ann -X sasl.password="$(cat "$work/ann.password")" "$@"
}
