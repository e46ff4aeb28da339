# A placeholder for the Secret that you create (see docs/operations/kubernetes.md). Pods wait until that Secret exists.
# Kustomize omits this object from its output, but applies an overlay's prefix to its name, so each cluster has its own Secret.
apiVersion: v1
kind: Secret
metadata:
  name: thalweg-admin
  annotations:
    config.kubernetes.io/local-config: "true"
