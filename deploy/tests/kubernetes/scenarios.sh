# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# The procedures of docs/operations/kubernetes*.md. The load runs throughout.

scenario_install() {
  [ "$nodes" = 1 ] || [ -z "$tls" ] || install_before_the_third_zone
  deploy
  start_client_pod
  start_thalweg_load
  start_kafka_load
  [ -z "$tls" ] || [ "$(thalweg broker list | grep -o 'zone-[1-3]' | xargs)" = "$(zone_of 1) $(zone_of 2) $(zone_of 3)" ] ||
    fail "the brokers do not use the zone as their rack"
}

# The upgrade also opens the Kafka port, so kcat starts afterwards.
scenario_upgrade() { # VERSION
  release=$1
  deploy
  start_client_pod
  start_thalweg_load
  await_progress
  release=
  deploy
  [ "$(k get pods thalweg-{1,2,3} -o 'jsonpath={.items[*].spec.containers[0].image}')" = "$image $image $image" ] ||
    fail "not all pods run the new image"
  quietly thalweg cluster features --finalise 7
  start_kafka_load
}

scenario_restart() {
  local before id
  before=$(pod_ids 1 2 3)
  quietly k rollout restart statefulset/thalweg
  await_rollout
  for id in $(pod_ids 1 2 3); do
    [[ $before != *$id* ]] || fail "a pod was not replaced"
  done
}

evict() { # BROKER
  k create --raw "/api/v1/namespaces/$namespace/pods/thalweg-$1/eviction" -f - \
    <<<'{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "thalweg-'"$1"'"}}'
}

# Evicts a broker as soon as the budget allows it, as a drain does, and keeps it Pending. The other brokers must then accept
# records and metadata changes, and the budget must protect them.
drain() { # BROKER
  quietly kubectl cordon node1
  await "permission to evict broker $1" evict "$1"
  await "broker $1 to stop" pod_has "$1" .status.phase Pending
  rejected 'disruption budget' evict 1
  await_progress
  quietly thalweg topic create "drained-$SECONDS" --replicas 2
  quietly kubectl uncordon node1
  await "broker $1 to be scheduled" pod_has "$1" .spec.nodeName node1
}

# The budget protects the healthy brokers while one is degraded, but not the degraded one.
evict_degraded() {
  quietly thalweg broker demote 3
  await "broker 3 to be unready" pod_has 3 '.status.containerStatuses[0].ready' false
  quietly k wait pdb/thalweg '--for=jsonpath={.status.currentHealthy}=2'
  rejected 'disruption budget' evict 2
  drain 3
  quietly thalweg broker demote 3 --undo
  await_rollout
}

scenario_eviction() {
  evict_degraded
  drain 3
  drain 2
  await_rollout
}

# Broker 3 becomes unreachable without closing its connections, and returns with an empty volume. No Thalweg command repairs it.
scenario_lost_volume() {
  local container process volume
  container=$(k get pod thalweg-3 -o 'jsonpath={.status.containerStatuses[0].containerID}')
  process=$(ctr -n k8s.io tasks list | awk -v id="${container#*//}" '$1 == id { print $2 }')
  volume=$(k get pvc data-thalweg-3 -o 'jsonpath={.spec.volumeName}')
  nsenter --target "$process" --net ip link set eth0 down
  await_progress
  quietly k delete pvc data-thalweg-3 --wait=false
  quietly k delete pod thalweg-3 --grace-period=1
  await "broker 3 to be scheduled" pod_has 3 .spec.nodeName node1
  [ "$(k get pvc data-thalweg-3 -o 'jsonpath={.spec.volumeName}')" != "$volume" ] || fail "broker 3 has its old volume"
  drain 2
  await_rollout
}

scenario_scale() {
  local before
  before=$(pod_ids 1 2 3)
  replicas=4
  deploy
  quietly thalweg cluster rebalance
  await_progress
  check_that_scaling_in_is_rejected
  quietly thalweg broker decommission 4
  grep -Eq '[1-9][0-9]* replicas? moved' "$work/output" || fail "broker 4 had no replicas" "$(cat "$work/output")"
  [ -z "$policies" ] || await "permission to scale in" k scale statefulset/thalweg --replicas=3 --dry-run=server
  replicas=3
  deploy
  quietly k delete pvc data-thalweg-4 --timeout=5m
  [ "$(pod_ids 1 2 3)" = "$before" ] || fail "scaling restarted a broker"
}

check_that_scaling_in_is_rejected() {
  local deployed
  if [ "$tool" = helm ]; then
    deployed=$(helm --namespace "$namespace" get all thalweg --template '{{.Release.Version}}')
    rejected 'decommission 4' helm --namespace "$namespace" rollback thalweg
    # Helm leaves a rejected rollback pending, which blocks upgrades.
    quietly helm --namespace "$namespace" rollback thalweg "$deployed"
    rejected 'decommission 4' helm --namespace "$namespace" upgrade thalweg "$home/deploy/helm/thalweg" --reuse-values --set replicas=3
  fi
  if [ -n "$policies" ]; then
    rejected decommission k scale statefulset/thalweg --replicas=3
    sed 's/^  replicas: 4$/  replicas: 3/' "$work/objects.yaml" | rejected decommission k apply -f -
  fi
  [ "$(k get statefulset thalweg -o 'jsonpath={.spec.replicas}')" = 4 ] || fail "the cluster was scaled in"
}

# The default image name, with a tag that no node has. Objects that would allow a pull are not applied.
scenario_missing_image() {
  local namespace=$namespace-missing objects=$work/missing.yaml
  if [ "$tool" = helm ]; then
    helm template thalweg "$home/deploy/helm/thalweg" --namespace "$namespace" --no-hooks \
      --set "image.tag=missing,insecure=true,networkPolicy.enabled=false,clusterId=$released_cluster_id"
  else
    printf '%s\n' "resources: [overlays/plaintext-one-broker]" "images: [{name: thalweg/thalweg, newTag: missing}]" \
      >"$work/kubernetes/kustomization.yaml"
    k kustomize "$work/kubernetes"
  fi >"$objects"
  [ "$(grep -c ' image: ' "$objects")" = "$(grep -c 'imagePullPolicy: "\?Never' "$objects")" ] || fail "the default image may be pulled"
  quietly k create namespace "$namespace"
  quietly k apply -f "$objects"
  await "the kubelet to report the missing image" has_event ErrImageNeverPull thalweg/thalweg:missing
  ! has_event Pulling . || fail "the kubelet tried to pull the default image"
  quietly k delete namespace "$namespace" --wait=false
}

# The running kcat processes move to the external addresses. Further reads start from the external bootstrap addresses.
scenario_external() {
  external='tls-routes'
  [ "$tool" = kustomize ] || external=load-balancers
  deploy
  kafka_bootstrap=${kafka_bootstrap%:*}:19092
  quietly kafka_client -L </dev/null
  [ "$(grep -c 'broker [0-9] at .*\.svc:19092' "$work/output")" = 3 ] || fail "wrong internal Kafka addresses" "$(cat "$work/output")"
  bootstrap=$external_bootstrap kafka_bootstrap=$external_kafka_bootstrap
  quietly kafka_client -L </dev/null
  [ "$(grep -c "broker [0-9] at .*\.$domain:" "$work/output")" = 3 ] || fail "wrong Kafka addresses" "$(cat "$work/output")"
  start_reader external thalweg_client consume load --group external
}

scenario_chart() {
  quietly k create -f - <<END
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: backups},
 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
END
  provide_bucket
  chart=yes
  deploy
  check_schema_registry
  check_tiering
  quietly k create job backup --from=cronjob/thalweg-backup
  thalweg topic describe declared --output json | grep -q 604800001 || fail "the Job did not create the declared topic"
  quietly helm --namespace "$namespace" test thalweg --logs
  await "the backup" k wait --for=condition=Complete job/backup --timeout=5s
  k logs job/backup | grep -q verified || fail "the backup was not verified"
  await "the console" console_responds
  check_rollback
}

# The rollback resets the compression, but keeps the added partition and the longer retention.
check_rollback() {
  local topic='{"name": "declared", "partitions": 3, "config": {"retention.ms": "704800001", "compression.type": "zstd"}}'
  quietly helm --namespace "$namespace" upgrade thalweg "$home/deploy/helm/thalweg" --reuse-values \
    --set-json "apply.document.topics=[$topic]"
  quietly helm --namespace "$namespace" rollback thalweg
  quietly thalweg topic describe declared --output json
  grep -q 704800001 "$work/output" && ! grep -q zstd "$work/output" || fail "wrong settings after the rollback" "$(cat "$work/output")"
  # Later upgrades declare two partitions again.
  quietly thalweg topic delete declared --yes
}

check_schema_registry() {
  local host=thalweg.$namespace.svc:8081 options=()
  [ -z "$tls" ] || options=(--cacert "$NODE_STATE/ca.crt" --user "admin:$admin_secret")
  quietly curl -fsS "${options[@]}" --resolve "$host:$(k get service thalweg -o 'jsonpath={.spec.clusterIP}')" \
    --json '{"schema": "\"string\""}' "http${tls:+s}://$host/subjects/history-value/versions"
  quietly thalweg schema get history-value
}

check_tiering() {
  quietly thalweg topic create history --partitions 1 --config local.retention.ms=0
  openssl rand -base64 3000000 >"$work/history"
  quietly k exec -i thalweg-1 -c broker -- thalweg produce history <"$work/history"
  await "a segment in the bucket" has_segment
  k exec thalweg-1 -c broker -- thalweg consume history --until-end | cmp - "$work/history" || fail "the tiered records differ"
}

has_segment() { [ -n "$(find "$NODE_STATE/buckets/tier/$namespace" -type f -size +1M)" ]; }

console_responds() {
  local address
  if [ -n "$tls" ]; then
    curl -fsS --insecure --resolve "console.$domain:443:$node_address" "https://console.$domain/"
  else
    address=$(k get service thalweg-console -o 'jsonpath={.spec.clusterIP}')
    curl -fsS --resolve "thalweg-console.$namespace:7480:$address" "http://thalweg-console.$namespace:7480/"
  fi | grep -i '<title>.*thalweg'
}

scenario_second_cluster() {
  printf '%s\n' "namespace: $namespace" "namePrefix: billing-" "resources: [overlays/plaintext-one-broker]" \
    "images: [{name: thalweg/thalweg, newTag: ${image##*:}}]" >"$work/kubernetes/kustomization.yaml"
  quietly k create configmap billing-thalweg-cluster --from-literal="THALWEG_CLUSTER_ID=$(</proc/sys/kernel/random/uuid)"
  quietly k apply -k "$work/kubernetes"
  quietly k rollout status statefulset/billing-thalweg --timeout=5m
  await "the second cluster" k exec billing-thalweg-1 -- thalweg topic list --bootstrap billing-thalweg:7400
  ! grep -qw load "$work/output" || fail "the Service of the second cluster leads to the first cluster"
}
