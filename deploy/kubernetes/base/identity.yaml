# Placeholders for the objects that ../create-identity.sh creates. Kustomize omits them from its output, but applies an
# overlay's prefix to their names, so each cluster has its own.
apiVersion: v1
kind: ConfigMap
metadata:
  name: thalweg-cluster
  annotations:
    config.kubernetes.io/local-config: "true"
---
apiVersion: v1
kind: Secret
metadata:
  name: thalweg-admin
  annotations:
    config.kubernetes.io/local-config: "true"
---
apiVersion: v1
kind: Secret
metadata:
  name: thalweg-tls
  annotations:
    config.kubernetes.io/local-config: "true"
