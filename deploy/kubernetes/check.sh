#!/usr/bin/env bash
# Tests the manifests on your Kubernetes cluster, in temporary namespaces.
#   check.sh --context NAME                 only validates the objects with the API server, and starts no pod
#   check.sh --context NAME --image IMAGE   also runs up to four brokers, with 5 GiB each of the default storage class
# The exit code is 0 only if every check passes. Lines that begin with "skipped" list the checks that did not run.
set -euo pipefail

deploy=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
released=ca4d684
context='' image=''

usage() { sed -n '2,5s/^# //p' "${BASH_SOURCE[0]}"; }
fail() {
  printf 'check: %s\n' "$@" >&2
  exit 1
}

while [ $# -ge 2 ]; do
  case $1 in
    --context) context=$2 ;;
    --image) image=$2 ;;
    *) break ;;
  esac
  shift 2
done
[ "${1:-}" != --help ] || { usage; exit 0; }
[ $# -eq 0 ] && [ -n "$context" ] || { usage >&2; exit 2; }

work=$(mktemp -d)
namespace=default
made=()
k() { kubectl --context "$context" --namespace "$namespace" "$@"; }
quietly() { "$@" >"$work/out" 2>&1 || fail "$* failed:" "$(cat "$work/out")"; }

cleanup() {
  local status=$?
  for namespace in ${made[@]+"${made[@]}"}; do
    [ "$status" -eq 0 ] || k get pods,pvc,events >&2 || true
    k delete namespace "$namespace" --wait=false >/dev/null 2>&1 || echo "check: delete the namespace $namespace" >&2
  done
  rm -rf "$work"
  exit "$status"
}
trap cleanup EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

enter_new_namespace() {
  namespace=thalweg-check-$RANDOM$RANDOM
  quietly k create namespace "$namespace"
  made+=("$namespace")
  quietly k label namespace "$namespace" pod-security.kubernetes.io/warn=restricted
}

# render DIRECTORY [LINE]...: renders an overlay of that directory, without the kinds that the API server does not support.
render() {
  printf '%s\n' "namespace: $namespace" "resources: [$1]" "${@:2}" >"$work/kubernetes/kustomization.yaml"
  k kustomize "$work/kubernetes" | awk -v skipped="$work/skipped" '
    NR == FNR { served[$(NF - 2) " " $NF]; next }
    function flush() {
      if (type in served) printf "---\n%s", text; else print type >>skipped
      text = ""
    }
    /^---$/ { flush(); next }
    /^apiVersion: / { version = $2 }
    /^kind: / { type = version " " $2 }
    { text = text $0 "\n" }
    END { flush() }' "$work/served" - >"$work/objects.yaml"
}

apply() {
  quietly k apply --validate=strict -f "$work/objects.yaml" "$@"
  ! grep PodSecurity "$work/out" || fail "the pods do not meet the restricted standard"
}

replicas() { echo "replicas: [{name: thalweg, count: $1}]"; }
replace() { printf 'patches: [{target: {kind: StatefulSet}, patch: "- {op: replace, path: %s, value: \\"%s\\"}"}]' "$@"; }
pod_template() { k get statefulset thalweg -o 'jsonpath={.spec.template}'; }

check_overlays() {
  local each external='domain=log.example.com, gateway=public, gatewayNamespace=gateways, gatewayPort=443'
  for each in "$deploy"/kubernetes/overlays/*; do
    render "overlays/${each##*/}"
    apply --dry-run=server
    echo "ok: overlay ${each##*/} is accepted"
  done
  for each in kafka,load-balancers,kafka-load-balancers kafka,tls-routes,kafka-tls-routes zone-lookup,openshift,three-zones; do
    render overlays/production "components: [components/${each//,/, components/}]" \
      "configMapGenerator: [{name: thalweg-external, literals: [$external]}]"
    apply --dry-run=server
    echo "ok: components $each are accepted"
  done
  sort -u "$work/skipped" | sed 's/.*/skipped: &, which this server does not know/'
}

check_upgrade() {
  local verdict="skipped: the upgrade, which needs the history of git"
  if git -C "$deploy/.." archive --prefix=released/ -o "$work/released.tar" "$released:deploy/kubernetes/base" 2>/dev/null; then
    tar -C "$work/kubernetes" -xf "$work/released.tar"
    render released "$(replicas 0)"
    apply
    verdict="ok: the manifests of $released are upgraded in place"
  fi
  render base "$(replicas 0)"
  apply
  echo "$verdict"
}

check_helm() {
  command -v helm >/dev/null || { echo "skipped: the chart, which needs helm"; return; }
  local before options=(--set "replicas=0,networkPolicy.enabled=false,tls.secretName=thalweg-tls" --take-ownership)
  quietly k create configmap thalweg-cluster --from-literal=THALWEG_CLUSTER_ID=00000000-0000-0000-0000-000000000001
  quietly k create secret generic thalweg-admin
  [[ $(helm version --short) == v3* ]] || options+=(--server-side=false)
  before=$(pod_template)
  quietly helm --kube-context "$context" --namespace "$namespace" install thalweg "$deploy/helm/thalweg" "${options[@]}"
  [ "$(pod_template)" = "$before" ] || fail "the chart would restart the pods of the base"
  echo "ok: the chart takes over from the base without a restart"
}

check_larger_size() {
  local before
  before=$(pod_template)
  render base "$(replicas 0)" "$(replace /spec/volumeClaimTemplates/0/spec/resources/requests/storage 40Gi)"
  quietly k delete statefulset thalweg --cascade=orphan --timeout=5m
  apply
  [ "$(pod_template)" = "$before" ] || fail "the new StatefulSet would restart the pods"
  echo "ok: a larger size for volumes is taken without a restart"
}

thalweg() { k exec -i thalweg-1 -- thalweg "$@" --timeout 2m; }
await_rollout() { quietly k rollout status statefulset/thalweg --timeout=15m; }

run_brokers() {
  render overlays/plaintext-three-brokers "$(replicas "$1")" "$(replace /spec/template/spec/containers/0/image "$image")" \
    "components: [$([[ $image == thalweg/thalweg[:@]* ]] || echo components/own-image)]"
  apply
  await_rollout
}

# holds STEP: produces 1,000 more records, and verifies that the topic contains every record exactly once.
written=0
holds() {
  seq $((written + 1)) $((written + 1000)) | quietly thalweg produce check
  written=$((written + 1000))
  thalweg consume check --until-end --format '%v%n' | sort -n | cmp -s - <(seq "$written") || fail "records are missing or duplicated after: $1"
  echo "ok: $1"
}

check_volume_growth() {
  local class
  class=$(k get pvc data-thalweg-1 -o 'jsonpath={.spec.storageClassName}')
  if [ "$(k get storageclass "$class" -o 'jsonpath={.allowVolumeExpansion}')" != true ]; then
    echo "skipped: volume growth, which the storage class $class does not allow"
    return
  fi
  quietly k patch pvc data-thalweg-1 -p '{"spec":{"resources":{"requests":{"storage":"32Gi"}}}}'
  quietly k wait pvc/data-thalweg-1 '--for=jsonpath={.status.capacity.storage}=32Gi' --timeout=15m
  holds "a volume grows"
}

check_other_namespace() {
  local bootstrap=thalweg.$namespace.svc:7400 policy
  policy=$(k get pod thalweg-1 -o 'jsonpath={.spec.containers[0].imagePullPolicy}')
  namespace=${made[0]}
  quietly k run reader --image "$image" --image-pull-policy "$policy" --restart=Never -- \
    consume check --until-end --format 'record %v%n' -b "$bootstrap"
  quietly k wait pod/reader '--for=jsonpath={.status.phase}=Succeeded' --timeout=5m
  [ "$(k logs reader | grep -c '^record')" -eq "$written" ] || fail "a pod of another namespace did not read all records"
  echo "ok: a pod of another namespace reads all records"
}

# The admission policies, if they are installed, allow it once the kubelet has reported the broker's exit.
await_permission_to_scale_in() {
  local deadline=$((SECONDS + 300))
  until k scale statefulset/thalweg --replicas=3 --dry-run=server >"$work/out" 2>&1; do
    [ $SECONDS -lt $deadline ] || fail "scaling in is rejected:" "$(cat "$work/out")"
    sleep 2
  done
}

check_brokers() {
  run_brokers 3
  quietly thalweg topic create check --partitions 8
  holds "three brokers start"
  quietly k rollout restart statefulset/thalweg
  await_rollout
  holds "rolling restart"
  run_brokers 4
  quietly thalweg cluster rebalance
  holds "scale out"
  quietly thalweg broker decommission 4
  await_permission_to_scale_in
  run_brokers 3
  quietly k delete pvc data-thalweg-4 --timeout=10m
  holds "scale in"
  check_volume_growth
  quietly thalweg cluster health
  check_other_namespace
}

cp -R "$deploy/kubernetes" "$deploy/monitoring" "$work"
touch "$work/skipped"
# This command fails if an extension API server is down, but still lists the other resources.
k api-resources --no-headers >"$work/served" || grep -q StatefulSet "$work/served" || fail "no API server in the context $context"
enter_new_namespace
check_overlays
check_upgrade
check_helm
check_larger_size
if [ -n "$image" ]; then
  enter_new_namespace
  quietly k create configmap thalweg-cluster --from-literal="THALWEG_CLUSTER_ID=$(k get namespace "$namespace" -o 'jsonpath={.metadata.uid}')"
  check_brokers </dev/null
else
  echo "skipped: running brokers, which needs --image"
fi
