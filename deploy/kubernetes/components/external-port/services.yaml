# One Service for bootstrap, and one per broker. A broker can lead partitions while its pod is not ready, such as during shutdown.
apiVersion: v1
kind: Service
metadata:
  name: thalweg-bootstrap
  labels: {app.kubernetes.io/component: external}
spec:
  selector:
    app.kubernetes.io/name: thalweg
    app.kubernetes.io/part-of: thalweg
  ports:
    - {name: external, port: 7400, targetPort: external, appProtocol: tcp}
---
apiVersion: v1
kind: Service
metadata:
  name: thalweg-broker-1
  labels: {app.kubernetes.io/component: external}
spec:
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: thalweg
    app.kubernetes.io/part-of: thalweg
    apps.kubernetes.io/pod-index: "1"
  ports:
    - {name: external, port: 7400, targetPort: external, appProtocol: tcp}
---
apiVersion: v1
kind: Service
metadata:
  name: thalweg-broker-2
  labels: {app.kubernetes.io/component: external}
spec:
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: thalweg
    app.kubernetes.io/part-of: thalweg
    apps.kubernetes.io/pod-index: "2"
  ports:
    - {name: external, port: 7400, targetPort: external, appProtocol: tcp}
---
apiVersion: v1
kind: Service
metadata:
  name: thalweg-broker-3
  labels: {app.kubernetes.io/component: external}
spec:
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: thalweg
    app.kubernetes.io/part-of: thalweg
    apps.kubernetes.io/pod-index: "3"
  ports:
    - {name: external, port: 7400, targetPort: external, appProtocol: tcp}
