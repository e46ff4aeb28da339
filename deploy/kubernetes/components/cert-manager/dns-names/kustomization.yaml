# List this directory under `transformers` in the last overlay that sets the namespace, a prefix or a suffix. The component
# cannot include it, because kustomize applies components before those settings.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - replacements.yaml
