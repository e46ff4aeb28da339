# kustomization.yaml fills in the gateway and the domain.
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata:
  name: thalweg-kafka-bootstrap
  labels: {app.kubernetes.io/component: kafka}
spec:
  parentRefs: []
  hostnames: [kafka-bootstrap.DOMAIN]
  rules:
    - backendRefs: [{name: thalweg-bootstrap, port: 9092}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata:
  name: thalweg-kafka-1
  labels: {app.kubernetes.io/component: kafka}
spec:
  parentRefs: []
  hostnames: [kafka-1.DOMAIN]
  rules:
    - backendRefs: [{name: thalweg-broker-1, port: 9092}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata:
  name: thalweg-kafka-2
  labels: {app.kubernetes.io/component: kafka}
spec:
  parentRefs: []
  hostnames: [kafka-2.DOMAIN]
  rules:
    - backendRefs: [{name: thalweg-broker-2, port: 9092}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata:
  name: thalweg-kafka-3
  labels: {app.kubernetes.io/component: kafka}
spec:
  parentRefs: []
  hostnames: [kafka-3.DOMAIN]
  rules:
    - backendRefs: [{name: thalweg-broker-3, port: 9092}]
