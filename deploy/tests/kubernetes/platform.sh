# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Stands in for the controllers that the node lacks: cert-manager, a cloud's load balancer controller, ExternalDNS and a
# Gateway API controller. Each function reads the objects that the manifests create. kube-proxy and Traefik carry the traffic.

node_address=10.88.0.1

start_platform() {
  work=$NODE_STATE/log
  define_kind cert-manager.io Issuer
  define_kind cert-manager.io Certificate
  define_kind gateway.networking.k8s.io TLSRoute
  quietly kubectl wait --for=condition=Established customresourcedefinitions --all
  quietly kubectl create clusterrole thalweg-zones --verb=get --resource=nodes
  quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=test-ca \
    -keyout "$NODE_STATE/ca.key" -out "$NODE_STATE/ca.crt"
  # Lets the node's own processes reach Service addresses.
  ip route add 10.96.0.0/16 dev cni0
  mkdir "$NODE_STATE/gateway"
  (traefik --global.checknewversion=false --entrypoints.tls.address=$node_address:443 --providers.file.directory="$NODE_STATE/gateway" \
    --providers.kubernetesingress --providers.providersthrottleduration=100ms --serverstransport.insecureskipverify \
    >"$work/traefik.log" 2>&1 &)
}

# Serves the bucket `tier` until the node ends, and creates the Secret with its credentials.
provide_bucket() {
  local directory=$NODE_STATE/buckets
  quietly k create secret generic tier --from-literal=AWS_{ACCESS_KEY_ID=tier,SECRET_ACCESS_KEY=tier-secret}
  [ ! -d "$directory" ] || return 0
  mkdir -p "$directory/tier"
  (rclone serve s3 "$directory" --addr $node_address:9000 --auth-key tier,tier-secret >"$NODE_STATE/log/rclone.log" 2>&1 &)
}

define_kind() { # GROUP KIND
  quietly kubectl create -f - <<END
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ${2,,}s.$1, annotations: {api-approved.kubernetes.io: "unapproved, a stand-in for tests"}}
spec:
  group: $1
  scope: Namespaced
  names: {kind: $2, plural: ${2,,}s}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
END
}

# Creates or renews the Secret of the brokers' Certificate.
issue_certificate() { # FILE
  local template secret common_name names
  [ -n "$tls" ] || return 0
  template='{{if and (eq .kind "Certificate") .spec.dnsNames}}{{.spec.secretName}} {{.spec.commonName}}'
  template+=' {{range .spec.dnsNames}}DNS:{{.}},{{end}}{{end}}'
  read -r secret common_name names <<<"$(k create --dry-run=client --validate=false -f "$1" -o "go-template=$template")"
  quietly openssl req -x509 -CA "$NODE_STATE/ca.crt" -CAkey "$NODE_STATE/ca.key" -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes \
    -days 1 -subj "/CN=$common_name" -addext "subjectAltName=${names%,}" -addext basicConstraints=CA:FALSE \
    -addext keyUsage=digitalSignature -addext extendedKeyUsage=serverAuth,clientAuth -keyout "$work/tls.key" -out "$work/tls.crt"
  k create secret generic "$secret" --from-file="$work/tls.key,$work/tls.crt,$NODE_STATE/ca.crt" --dry-run=client -o yaml |
    quietly k apply -f -
}

provide_load_balancers() {
  local service host address
  k get services --field-selector spec.type=LoadBalancer -o 'jsonpath={range .items[*]}{.metadata.name} {.spec.clusterIP}
    {.metadata.annotations.external-dns\.alpha\.kubernetes\.io/hostname} {end}' | xargs -n 3 >"$work/load-balancers"
  while read -r service address host; do
    address=10.96.1.${address##*.}
    quietly k patch service "$service" --subresource=status -p '{"status":{"loadBalancer":{"ingress":[{"ip":"'"$address"'"}]}}}'
    echo "$address $host"
  done <"$work/load-balancers" >"$work/hosts"
  mv "$work/hosts" "$NODE_STATE/hosts"
  external_bootstrap=bootstrap.$domain:7400 external_kafka_bootstrap=bootstrap.$domain:9092
}

provide_tls_routes() {
  local host service port name
  k get tlsroutes -o 'jsonpath={range .items[*]}{.spec.hostnames[0]} {.spec.rules[0].backendRefs[0].name}
    {.spec.rules[0].backendRefs[0].port} {end}' | xargs -n 3 >"$work/routes"
  while read -r host service port; do
    name=${host//./-}
    cat >"$NODE_STATE/gateway/$name.yaml" <<END
tcp:
  routers: {$name: {rule: "HostSNI(\`$host\`)", service: $name, tls: {passthrough: true}}}
  services: {$name: {loadBalancer: {servers: [{address: "$(k get service "$service" -o 'jsonpath={.spec.clusterIP}'):$port"}]}}}
END
    echo "$node_address $host"
  done <"$work/routes" >"$work/hosts"
  mv "$work/hosts" "$NODE_STATE/hosts"
  external_bootstrap=bootstrap.$domain:443 external_kafka_bootstrap=kafka-bootstrap.$domain:443
}
