# Access for Kafka clients outside Kubernetes, at bootstrap.DOMAIN:9092. List it after the components kafka and load-balancers.
# See docs/operations/kubernetes.md#kafka-clients.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../external-kafka-port
patches:
  - target: {kind: StatefulSet, name: thalweg}
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: THALWEG_LISTENER_KAFKA_ADVERTISED, value: "broker-$(THALWEG_BROKER_ID).$(EXTERNAL_DOMAIN):9092"}
replacements:
  # Changes nothing, and fails without the component load-balancers.
  - source: {kind: Service, name: thalweg-bootstrap, fieldPath: spec.externalTrafficPolicy}
    targets:
      - select: {kind: Service, name: thalweg-bootstrap}
        fieldPaths: [spec.externalTrafficPolicy]
