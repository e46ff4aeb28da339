# Lets pods authenticate with a service account token, as the user system:serviceaccount:NAMESPACE:NAME. Requires TLS.
# Example: kubectl kustomize deploy/kubernetes/overlays/service-accounts
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: statefulset.yaml
