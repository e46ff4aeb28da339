# The base with a network policy, and with certificates that cert-manager renews. Usage:
#   kubectl create namespace thalweg
#   deploy/kubernetes/create-identity.sh --no-certificates thalweg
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
