# Opens the Kafka port. Kafka clients inside Kubernetes bootstrap from thalweg.NAMESPACE.svc:9092.
# See docs/operations/kubernetes.md#kafka-clients.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: StatefulSet, name: thalweg}
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: kafka, containerPort: 9092}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: THALWEG_LISTENER_KAFKA_ADVERTISED, value: "$(POD_NAME).$(SERVICE_NAME).$(POD_NAMESPACE).svc:9092"}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: THALWEG_LISTENER_KAFKA_BIND, value: "0.0.0.0:9092"}
  - target: {kind: Service, name: thalweg|thalweg-headless}
    patch: |-
      - op: add
        path: /spec/ports/-
        value: {name: kafka, port: 9092, targetPort: kafka, appProtocol: tcp}
