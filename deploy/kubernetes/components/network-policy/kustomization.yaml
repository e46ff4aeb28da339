# Restricts each broker port to the pods that need it. Requires a network plugin that enforces policies.
# Example: kubectl kustomize deploy/kubernetes/overlays/secure
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - networkpolicy.yaml
configurations:
  - name-references.yaml
