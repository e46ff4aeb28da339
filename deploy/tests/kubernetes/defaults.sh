# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# What a user gets who sets nothing: a secured cluster whose identity never changes, and an upgrade that stops in time.

chart_directory=$home/deploy/helm/thalweg

run_defaults() { # NUMBER SCENARIO
  local started=$SECONDS variant=defaults
  prepare_cluster "$1" helm plain
  case $2 in
    upgrade-*) defaults_upgrade "${2#*-}" ;;
    *) "defaults_$2" ;;
  esac
  echo "ok: defaults: $2 ($((SECONDS - started)) s)"
  delete_cluster
}

helm_here() { helm --namespace "$namespace" "$1" thalweg "${@:2}"; } # COMMAND ARGUMENT...
cluster_id() { k get configmap thalweg-cluster -o 'jsonpath={.data.THALWEG_CLUSTER_ID}'; }
identity() { k get configmap/thalweg-cluster secret/thalweg-{ca,admin} -o 'jsonpath={.items[*].data}' | sha256sum; }
in_application() { kubectl --namespace "$client_namespace" exec -i application -- thalweg "$@" -b "thalweg.$namespace.svc:7400"; }
as_application() { in_application "$@" --tls-ca /run/client/ca.crt --token-file /run/client/token; }

start_application() {
  quietly kubectl --namespace "$client_namespace" create -f - <<END
apiVersion: v1
kind: Pod
metadata: {name: application}
spec:
  enableServiceLinks: false
  containers: [{name: thalweg, image: "$image", command: [sleep, infinity], volumeMounts: [{name: client, mountPath: /run/client}]}]
  volumes: [{name: client, projected: {sources: [{secret: {name: thalweg-token}}, {configMap: {name: thalweg-ca}}]}}]
END
  quietly kubectl --namespace "$client_namespace" wait --for=condition=Ready pod/application --timeout=5m
}

check_secured_cluster() {
  [ "$(k get pods thalweg-{1,2,3} -o 'jsonpath={.items[*].spec.nodeName}' | xargs -n 1 | sort -u | wc -l)" = 3 ] ||
    fail "brokers share a node"
  [ "$(cluster_id)" != "$released_cluster_id" ] || fail "the cluster has no ID of its own"
  thalweg access status | grep enforce >/dev/null || fail "the cluster does not enforce ACLs"
  [[ $(k exec thalweg-1 -- ls -ld /var/lib/thalweg/logs) == drwx--[-S]---* ]] || fail "other users can read the records"
}

defaults_chart() {
  local before
  quietly helm_here install "$chart_directory"
  sed -n '/^  admin()/,/^$/p' "$work/output" >"$work/first-client.sh"
  await_rollout
  check_secured_cluster
  quietly k get networkpolicy thalweg
  APP=$client_namespace quietly bash -euo pipefail "$work/first-client.sh"
  start_application
  quietly as_application produce orders <<<first
  rejected UNAUTHENTICATED in_application consume orders --until-end --tls-ca /run/client/ca.crt </dev/null
  rejected . in_application topic delete orders --yes --timeout 5s </dev/null

  before=$(identity)
  quietly helm_here upgrade "$chart_directory"
  rejected 'cannot be changed' helm_here upgrade "$chart_directory" --set "clusterId=$released_cluster_id"
  quietly helm_here uninstall --wait --cascade=foreground
  # The Service of the console needs a certificate with more names.
  quietly helm_here install "$chart_directory" --set 'minReadySeconds=0,console.service.enabled=true,settings.http\.tls=true'
  [ "$(identity)" = "$before" ] || fail "the cluster has a new CA, admin secret or ID"
  await_rollout
  [ "$(as_application consume orders --group "$client_namespace" --until-end </dev/null)" = first ] || fail "the record is lost"
  quietly k delete secret thalweg-ca
  rejected 'no Secret thalweg-ca' helm_here upgrade "$chart_directory"
}

defaults_base() {
  quietly "$home/deploy/kubernetes/create-identity.sh" "$namespace"
  quietly k apply -k "$home/deploy/kubernetes/base"
  await_rollout
  check_secured_cluster
}

# The load runs throughout. minReadySeconds only shortens the rollout.
defaults_upgrade() { # VERSION
  local before values=(--set minReadySeconds=0)
  quietly helm_here install "$(released "$1")/deploy/helm/thalweg" "${values[@]}" --set "image.tag=$1"
  await_rollout
  start_client_pod
  start_thalweg_load
  await_progress
  before=$(k get statefulsets,configmaps,secrets,networkpolicies -o 'jsonpath={.items[*].metadata.uid} {.items[*].metadata.generation}')
  rejected 'set insecure=true' helm_here upgrade "$chart_directory" "${values[@]}"
  rejected 'set insecure=true' helm_here upgrade "$chart_directory" --reuse-values
  [ "$(k get statefulsets,configmaps,secrets,networkpolicies -o 'jsonpath={.items[*].metadata.uid} {.items[*].metadata.generation}')" = \
    "$before" ] || fail "the rejected upgrade has changed an object"

  quietly helm_here upgrade "$chart_directory" "${values[@]}" --set insecure=true,networkPolicy.enabled=false
  await_rollout
  pod_has 1 '.spec.containers[0].image' "$image" || fail "broker 1 does not run the new image"
  [ "$(cluster_id)" = "$released_cluster_id" ] || fail "the cluster has a new ID"
  await_progress
  quietly helm_here rollback
  await_rollout
  await_progress
  touch "$work/stop"
  wait "${writers[thalweg]}" || fail "the writer could not deliver all records"
  written=([thalweg]=$(tail -n 1 "$work/thalweg.count") [kafka]=0)
  thalweg_client consume load --until-end </dev/null | verify_records
  echo "ok: defaults: ${written[thalweg]} records, each once and in order; longest pause $(longest_pause) s"
}
