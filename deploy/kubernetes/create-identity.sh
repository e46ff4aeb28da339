#!/usr/bin/env bash
# Creates the cluster ID, the admin secret, the CA and the brokers' certificate of a new cluster. It replaces nothing.
#   create-identity.sh [--no-certificates] NAMESPACE [NAME [HOST...]]
# NAME is the name of the StatefulSet, by default thalweg. Each HOST is a further name for the certificate.
# Use --no-certificates with cert-manager. Requires kubectl and OpenSSL 3.
set -euo pipefail

certificates=yes
[ "${1:-}" != --no-certificates ] || { certificates='' && shift; }
[[ ${1:--} != -* ]] || { sed -n '2,5s/^# //p' "${BASH_SOURCE[0]}" >&2 && exit 2; }
namespace=$1 name=${2:-thalweg}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

k() { kubectl --namespace "$namespace" "$@"; }
fail() { echo "create-identity: $1" >&2 && exit 1; }

lacks() { # KIND NAME
  local found
  found=$(k get "$1" "$2" --ignore-not-found -o name) || exit
  [ -z "$found" ]
}

new_certificate() { # FILE_NAME COMMON_NAME OPTION...
  openssl req -x509 -config /dev/null -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 7305 -subj "/CN=$2" \
    -keyout "$work/$1.key" -out "$work/$1.crt" "${@:3}" 2>"$work/errors" || fail "$(cat "$work/errors")"
}

if lacks configmap "$name-cluster"; then
  lacks pvc "data-$name-1" ||
    fail "$name already has data, and must keep its cluster ID. See docs/operations/kubernetes.md#from-060."
  id=$(openssl rand -hex 16 | sed -E 's/(.{8})(.{4})(.{4})(.{4})/\1-\2-\3-\4-/')
  k create configmap "$name-cluster" --from-literal="THALWEG_CLUSTER_ID=$id"
fi
if lacks secret "$name-admin"; then
  openssl rand -hex 32 | k create secret generic "$name-admin" --from-file=secret=/dev/stdin
fi
[ -n "$certificates" ] && lacks secret "$name-tls" || exit 0

if lacks secret "$name-ca"; then
  new_certificate ca thalweg-ca -addext basicConstraints=critical,CA:TRUE -addext keyUsage=critical,keyCertSign
  k create secret generic "$name-ca" --from-file="tls.crt=$work/ca.crt,tls.key=$work/ca.key"
fi
for part in crt key; do
  k get secret "$name-ca" -o "jsonpath={.data.tls\\.$part}" | base64 -d >"$work/ca.$part"
done
headless=${name/thalweg/thalweg-headless}
hosts=$(printf 'DNS:%s,' "*.$headless"{,".$namespace.svc"} "$name"{,".$namespace"{,.svc,.svc.cluster.local}} "${@:3}")
new_certificate tls thalweg-broker -CA "$work/ca.crt" -CAkey "$work/ca.key" -addext "subjectAltName=${hosts%,}" \
  -addext basicConstraints=CA:FALSE -addext keyUsage=digitalSignature -addext extendedKeyUsage=serverAuth,clientAuth
k create secret generic "$name-tls" --from-file="$work/tls.crt,$work/tls.key,$work/ca.crt"
