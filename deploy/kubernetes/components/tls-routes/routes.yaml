# kustomization.yaml replaces the upper-case placeholders.
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata:
  name: thalweg-bootstrap
spec:
  parentRefs: [{name: GATEWAY, namespace: NAMESPACE}]
  hostnames: [bootstrap.DOMAIN]
  rules:
    - backendRefs: [{name: thalweg-bootstrap, port: 7400}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata:
  name: thalweg-broker-1
spec:
  parentRefs: [{name: GATEWAY, namespace: NAMESPACE}]
  hostnames: [broker-1.DOMAIN]
  rules:
    - backendRefs: [{name: thalweg-broker-1, port: 7400}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata:
  name: thalweg-broker-2
spec:
  parentRefs: [{name: GATEWAY, namespace: NAMESPACE}]
  hostnames: [broker-2.DOMAIN]
  rules:
    - backendRefs: [{name: thalweg-broker-2, port: 7400}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata:
  name: thalweg-broker-3
spec:
  parentRefs: [{name: GATEWAY, namespace: NAMESPACE}]
  hostnames: [broker-3.DOMAIN]
  rules:
    - backendRefs: [{name: thalweg-broker-3, port: 7400}]
