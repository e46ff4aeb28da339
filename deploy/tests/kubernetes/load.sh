# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# The load: Thalweg's command line and kcat each write numbered records to the topic `load`, and each read it in a group.
# They run in a pod in another namespace. A record is "WRITER NUMBER", and its key is the number modulo the number of keys.

keys=16
declare -A writers readers written

in_client() { kubectl --namespace "$client_namespace" exec daemonset/client "$@"; }

# With TLS, Thalweg's client authenticates with its service account, and kcat with the admin secret.
# The pod belongs to a DaemonSet, so that a drain leaves it running.
start_client_pod() {
  local container='command: [sleep, infinity], volumeMounts: [{name: client, mountPath: /run/client}]'
  container+=', securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}'
  writers=() readers=() written=() tls_options=() kcat_options=()
  bootstrap=thalweg.$namespace.svc:7400 kafka_bootstrap=thalweg.$namespace.svc:9092
  quietly thalweg topic create load --partitions 4 --replicas 3
  if [ -n "$tls" ]; then
    tls_options=(--tls-ca /run/client/ca.crt --token-file /run/client/token)
    kcat_options=(-X security.protocol=SASL_SSL -X ssl.ca.location=/run/client/ca.crt -X ssl.endpoint.identification.algorithm=https
      -X sasl.mechanism=PLAIN -X sasl.username=admin -X "sasl.password=$admin_secret")
    quietly thalweg acl allow "system:serviceaccount:$client_namespace:default" --topic load --group '*' --producer --consumer
  fi
  quietly kubectl --namespace "$client_namespace" create configmap client-ca --from-file="$NODE_STATE/ca.crt"
  quietly kubectl --namespace "$client_namespace" create -f - <<END
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: client}
spec:
  selector: {matchLabels: {app: client}}
  template:
    metadata: {labels: {app: client}}
    spec:
      nodeSelector: {kubernetes.io/hostname: node1}
      terminationGracePeriodSeconds: 1
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - {name: thalweg, image: "$image", $container}
        - {name: kcat, image: "local/kcat:1", $container}
      volumes:
        - name: client
          projected: {sources: [{serviceAccountToken: {audience: thalweg, path: token}}, {configMap: {name: client-ca}}]}
END
  quietly kubectl --namespace "$client_namespace" rollout status daemonset/client --timeout=5m
}

thalweg_client() { in_client -i -c thalweg -- thalweg --bootstrap "$bootstrap" "${tls_options[@]}" "$@"; }
kafka_client() { in_client -i -c kcat -- kcat -b "$kafka_bootstrap" -m 60 -E "${kcat_options[@]}" "$@"; }

# Prints about 80 records per second until the file `stop` exists. Appends the count to WRITER.count after each round.
generate() { # WRITER
  local count=0 key
  until [ -e "$work/stop" ]; do
    for ((key = 0; key < keys; key++)); do echo "$key:$1 $((count++))"; done
    echo $count >>"$work/$1.count"
    sleep 0.2
  done
}

start_writer() { # WRITER COMMAND...
  echo 0 >"$work/$1.count"
  generate "$1" | "${@:2}" >"$work/$1-writer.err" 2>&1 &
  writers[$1]=$!
}

start_reader() { # READER COMMAND...
  "${@:2}" </dev/null >"$work/$1.read" 2>"$work/$1-reader.err" &
  readers[$1]=$!
}

start_thalweg_load() {
  start_writer thalweg thalweg_client produce load --key-separator :
  start_reader thalweg thalweg_client consume load --group thalweg
  watch_pauses thalweg
}

watch_pauses() { # READER
  touch "$work"/{"$1.read",pauses}
  tail --follow --pid="${writers[$1]}" "$work/$1.read" | record_pauses "$1" &
}

# Records the seconds between consecutive records of one writer and key, so that the outage of a single partition shows.
record_pauses() { # READER
  local writer number stream pause
  local -A received
  while read -r writer number; do
    stream=$writer-$((number % keys))
    pause=$((SECONDS - ${received[$stream]:-$SECONDS}))
    received[$stream]=$SECONDS
    [ $pause -le 1 ] || printf '%s %s at the reader %s until %(%T)T\n' $pause "$stream" "$1" -1 >>"$work/pauses"
  done
}

# Prints the longest pause since the previous call.
longest_pause() {
  tee -a "$work/earlier-pauses" <"$work/pauses" | awk -v longest=1 '$1 > longest { longest = $1 } END { print longest }'
  : >"$work/pauses"
}

start_kafka_load() {
  start_writer kafka kafka_client -P -t load -K : -X enable.idempotence=true
  start_reader kafka kafka_client -u -X auto.offset.reset=earliest -G kafka load
  watch_pauses kafka
}

# Waits until every reader has received records that every writer sends from this moment on, with all keys.
await_progress() {
  local writer
  for writer in "${!writers[@]}"; do written[$writer]=$(($(tail -n 1 "$work/$writer.count") + 2 * keys)); done
  await "the readers to receive all records" readers_have_all_records
}

readers_have_all_records() {
  local process reader writer
  for process in "${writers[@]}" "${readers[@]}"; do
    kill -0 "$process" || { echo "FAILED: a client has exited" >&3 && exit 1; }
  done
  for reader in "${!readers[@]}"; do
    for writer in "${!written[@]}"; do
      # A group may receive a record again after a rebalance.
      awk -v writer="$writer" -v end="${written[$writer]}" -v reader="$reader" '
        $1 == writer && $2 < end && !seen[$2]++ { count++ }
        END { if (count != end) { print "reader " reader " has " count + 0 " of " end " records from " writer; exit 1 } }
      ' "$work/$reader.read" || return 1
    done
  done
}

# Stops the writers, which fail if a record was not acknowledged, and checks the topic through both ports.
verify_load() {
  local writer
  touch "$work/stop"
  for writer in "${!writers[@]}"; do
    wait "${writers[$writer]}" || fail "the writer $writer could not deliver all records"
    written[$writer]=$(tail -n 1 "$work/$writer.count")
  done
  writers=()
  await "the readers to receive the last records" readers_have_all_records
  thalweg_client consume load --until-end </dev/null | verify_records
  kafka_client -C -t load -e -q </dev/null | verify_records
}

verify_records() {
  awk -v keys=$keys -v thalweg="${written[thalweg]}" -v kafka="${written[kafka]}" '
    { expected = $2 % keys + keys * with_key[$1, $2 % keys]++; count[$1]++ }
    $2 != expected && !wrong++ { print "expected " $1 " " expected ", but read " $0 }
    END { exit wrong || count["thalweg"] != thalweg || count["kafka"] != kafka || NR != thalweg + kafka }
  ' || fail "records are lost, duplicated or reordered"
}
