# Lets cert-manager create the CA and renew the brokers' certificate. The overlay must set `namespace` and list the directory
# dns-names under `transformers`.
# Example: kubectl kustomize deploy/kubernetes/overlays/secure
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - authority.yaml
  - certificate.yaml
configurations:
  - name-references.yaml
