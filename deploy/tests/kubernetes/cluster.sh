# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Deploys a Thalweg cluster with kustomize or Helm. Scenarios change these variables, and then call deploy:
#   release    the version of the manifests and the image; empty for this checkout
#   replicas   the number of brokers
#   external   empty, tls-routes or load-balancers
#   chart      not empty to enable the jobs, the console, the schema registry and tiering in the chart
#   three_zones  not empty to require three zones
# minReadySeconds is 0, which shortens the test and makes rollouts rely on the readiness probe alone. The probe keeps its
# initial delay only on three nodes, where the pauses of the load are limited.

k() { kubectl --namespace "$namespace" "$@"; }
thalweg() { k exec thalweg-1 -c broker -- thalweg "$@" --timeout 2m; }
quietly() { "$@" >"$work/output" 2>&1 || fail "$*" "$(cat "$work/output")"; }

rejected() { # PATTERN COMMAND...
  ! "${@:2}" >"$work/output" 2>&1 && grep -q "$1" "$work/output" || fail "expected '$1' from: ${*:2}" "$(cat "$work/output")"
}

released_cluster_id=7e0d6a2c-58f1-4c7b-9a54-3f6f6f1c9b10
patience=300
await() { # DESCRIPTION COMMAND...
  local deadline=$((SECONDS + patience))
  until "${@:2}" >"$work/output" 2>&1; do
    [ $SECONDS -lt $deadline ] || fail "waited $patience s for $1" "$(cat "$work/output")"
    sleep 1
  done
}

prepare_cluster() { # NUMBER TOOL SECURITY
  namespace=brokers-$1 client_namespace=clients-$1 domain=log-$1.test work=$NODE_STATE/log/run-$1
  tool=$2 tls=${3#plain} release='' replicas=3 external='' chart='' three_zones=''
  mkdir "$work"
  quietly k create namespace "$namespace"
  quietly k create namespace "$client_namespace"
  quietly k label namespace "$namespace" pod-security.kubernetes.io/enforce=restricted
  quietly k label namespace "$client_namespace" thalweg-client=true
  [ "$tool" = helm ] || quietly k create configmap thalweg-cluster --from-literal="THALWEG_CLUSTER_ID=$released_cluster_id"
  [ -n "$tls" ] || return 0
  admin_secret=$(openssl rand -hex 32)
  quietly k create secret generic thalweg-admin --from-literal="secret=$admin_secret"
  quietly k create clusterrolebinding "$namespace-zones" --clusterrole=thalweg-zones --serviceaccount="$namespace:thalweg"
}

submit() {
  local sources=$home/deploy tag=${image##*:}
  [ -z "$release" ] || sources=$(released "$release")/deploy tag=$release
  "deploy_with_$tool" "$sources" "$tag"
}

deploy() {
  submit
  [ -z "$external" ] || "provide_${external//-/_}"
  await_rollout
}

deploy_with_kustomize() { # SOURCES TAG
  local base=base components=()
  [ -z "$tls" ] || base=overlays/service-accounts components+=(rack zone-lookup)
  [ -z "$three_zones" ] || components+=(three-zones)
  [ -n "$release" ] || components+=(kafka shared-nodes)
  [ -n "$release$tls" ] || components+=(plaintext)
  [ -z "$external" ] || components+=("$external" "kafka-$external")
  rm -rf "$work"/{kubernetes,monitoring}
  cp -R "$1"/{kubernetes,monitoring} "$work"
  {
    echo "namespace: $namespace"
    echo "resources: [$base]"
    echo "components: [$(IFS=, && echo "${components[*]/#/components/}")]"
    echo "replicas: [{name: thalweg, count: $replicas}]"
    echo "images: [{name: thalweg/thalweg, newTag: $2}]"
    [ -z "$tls" ] || echo "transformers: [components/cert-manager/dns-names]"
    [ -z "$external" ] || echo "configMapGenerator: [{name: thalweg-external, literals:" \
      "[domain=$domain, gateway=public, gatewayNamespace=gateways, gatewayPort=443]}]"
    echo "patches:"
    [ -n "$release" ] || echo "  - {target: {kind: StatefulSet}, patch: '- {op: replace, path: /spec/minReadySeconds, value: 0}'}"
    [ -n "$release" ] || [ "$nodes" = 3 ] || patch_broker replace readinessProbe/initialDelaySeconds 0
    patch_broker replace resources/requests '{cpu: 100m, memory: 512Mi}'
    patch_broker add env/- '{name: THALWEG_COMPILER, value: quick}'
  } >"$work/kubernetes/kustomization.yaml"
  k kustomize "$work/kubernetes" >"$work/objects.yaml"
  issue_certificate "$work/objects.yaml"
  quietly k apply --validate=strict -f "$work/objects.yaml"
}

patch_broker() { # OPERATION PATH VALUE
  echo "  - {target: {kind: StatefulSet}, patch: '- {op: $1, path: /spec/template/spec/containers/0/$2, value: $3}'}"
}

deploy_with_helm() { # SOURCES TAG
  local arguments=(thalweg "$1/helm/thalweg" --namespace "$namespace" --values "$work/values.yaml")
  helm_values "$2" >"$work/values.yaml"
  helm template "${arguments[@]}" >"$work/objects.yaml" 2>"$work/output" || fail "$(cat "$work/output")"
  issue_certificate "$work/objects.yaml"
  # --reuse-values is the harder case, because Helm then ignores the defaults of the new chart.
  quietly helm upgrade --install --reuse-values --timeout 15m "${arguments[@]}"
}

helm_values() { # TAG
  echo "replicas: $replicas"
  # `helm template` needs the ID, and some scenarios have more brokers than nodes.
  printf '%s\n' "clusterId: $released_cluster_id" "antiAffinity: preferred"
  # Without a tag, the chart relies on the defaults of its own version's brokers.
  echo "image: {tag: '$(grep -qx "appVersion: \"\?$1\"\?" "$home/deploy/helm/thalweg/Chart.yaml" || echo "$1")'}"
  echo "resources: {requests: {cpu: 100m, memory: 512Mi}}"
  echo "extraEnv: [{name: THALWEG_COMPILER, value: quick}]"
  if [ -n "$tls" ]; then
    printf '%s: {enabled: true}\n' certManager serviceAccounts
    echo "networkPolicy: {enabled: true$([ -z "$chart" ] || echo ', consoleNamespaces: [ingress]')}"
    printf '%s\n' "rackFromZone: true" "zoneLookup: true" "settings: {http.tls: true}"
  else
    echo "networkPolicy: {enabled: false}"
  fi
  [ "$nodes" = 1 ] || echo "zoneSpread: required"
  [ -z "$release" ] || return 0
  echo "minReadySeconds: 0"
  [ "$nodes" = 1 ] || echo "probes: {readiness: {initialDelaySeconds: 30}}"
  [ -z "$three_zones" ] || echo "zoneSpreadOptions: {minDomains: 3}"
  echo "kafka: {enabled: true, external: $([ -n "$external" ] && echo true || echo false)}"
  [ -z "$external" ] || echo "external: {type: $external, domain: $domain}"
  if [ -z "$tls" ]; then
    echo "insecure: true"
    # The kind of IDs that OpenShift assigns. The image has no such user.
    echo "podSecurityContext: {runAsUser: 1000680000, runAsGroup: 0, fsGroup: 1000680000}"
    echo "console: {service: {enabled: true}}"
  fi
  [ -n "$chart" ] || return 0
  echo "schemaRegistry: {enabled: true}"
  echo "tiering: {s3Url: 's3://tier/$namespace', endpoint: 'http://$node_address:9000', secretName: tier}"
  echo "backup: {enabled: true, claimName: backups, schedule: 0 0 29 2 *}"
  echo "apply: {document: {topics: [{name: declared, partitions: 2, config: {retention.ms: 604800001}}]}, extraArgs: [--prune, settings]}"
  [ -z "$tls" ] || echo "console: {ingress: {enabled: true, host: console.$domain," \
    "annotations: {traefik.ingress.kubernetes.io/router.tls: 'true'}}}"
}

await_rollout() {
  quietly k rollout status statefulset/thalweg --timeout=15m
  await "$replicas ready pods" has_ready_pods
}

has_ready_pods() {
  [ "$(k get pods -l app.kubernetes.io/name=thalweg,app.kubernetes.io/part-of=thalweg --no-headers | awk '{ print $2, $3 }' |
    uniq -c | xargs)" = "$replicas 1/1 Running" ]
}

await_health() { await "a healthy cluster" thalweg cluster health; }

pod_ids() { k get pods "${@/#/thalweg-}" -o 'jsonpath={.items[*].metadata.uid}'; }
pod_field() { k get pod "thalweg-$1" -o "jsonpath={$2}"; } # BROKER FIELD
pod_has() { [ "$(pod_field "$1" "$2")" = "$3" ]; } # BROKER FIELD VALUE

# Brokers that waited for each other would take more than four minutes.
stop_cluster() { # DESCRIPTION
  local started=$SECONDS
  quietly k scale statefulset/thalweg --replicas=0
  quietly k wait --for=delete pod/thalweg-{1,2,3} --timeout=60s
  echo "ok: $variant: $1 stopped in $((SECONDS - started)) s"
}

delete_cluster() {
  quietly k delete statefulsets --all --cascade=orphan
  quietly k delete pods --all --grace-period=1
  quietly kubectl --namespace "$client_namespace" delete daemonsets,pods --all --grace-period=1
  quietly k delete namespace "$namespace" "$client_namespace" --wait=false
}

describe_cluster() {
  [ -n "${namespace:-}" ] || return 0
  k get pods,pvc,poddisruptionbudgets -o wide || true
  k get events --field-selector type=Warning | tail -n 20 || true
  k logs -l app.kubernetes.io/part-of --all-containers --prefix --tail=15 || true
  timeout 60 kubectl --namespace "$namespace" exec thalweg-1 -c broker -- thalweg cluster health || true
  tail -n 5 "$work"/*.err || true
}
