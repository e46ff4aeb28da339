# The overlay `secure`, where pods authenticate with their service accounts and need no distributed secret.
# Create the namespace and the identity as for `secure`, then run: kubectl apply -k deploy/kubernetes/overlays/service-accounts
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../secure
components:
  - ../../components/service-accounts
