# Three brokers with TLS, ACLs and a network policy. Requires cert-manager. Usage:
#   kubectl create namespace thalweg
#   openssl rand -hex 32 | kubectl -n thalweg create secret generic thalweg-admin --from-file=secret=/dev/stdin
#   kubectl apply -k deploy/kubernetes/overlays/secure
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: thalweg
resources:
  - ../../base
components:
  - ../../components/cert-manager
  - ../../components/network-policy
transformers:
  - ../../components/cert-manager/dns-names
