# Lets people log in at an OpenID Connect provider. Requires TLS. See docs/operations/security.md#single-sign-on.
# The settings come from your ConfigMap thalweg-sso. A client secret or a CA goes into the optional Secret thalweg-sso.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: statefulset.yaml
