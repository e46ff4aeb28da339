# Access for Kafka clients outside Kubernetes, at kafka-bootstrap.DOMAIN on the gateway's port. List it after the components
# kafka and tls-routes. See docs/operations/kubernetes.md#kafka-clients.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../external-kafka-port
resources:
  - routes.yaml
patches:
  - target: {kind: StatefulSet, name: thalweg}
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: THALWEG_LISTENER_KAFKA_ADVERTISED, value: "kafka-$(THALWEG_BROKER_ID).$(EXTERNAL_DOMAIN):PORT"}
replacements:
  # Fails without the component tls-routes.
  - source: {kind: TLSRoute, name: thalweg-bootstrap, fieldPath: spec.parentRefs}
    targets:
      - select: {kind: TLSRoute, labelSelector: app.kubernetes.io/component=kafka}
        fieldPaths: [spec.parentRefs]
  - source: {kind: ConfigMap, name: thalweg-external, fieldPath: data.domain}
    targets:
      - select: {kind: TLSRoute, labelSelector: app.kubernetes.io/component=kafka}
        fieldPaths: [spec.hostnames.0]
        options: {delimiter: ".", index: 1}
  - source: {kind: ConfigMap, name: thalweg-external, fieldPath: data.gatewayPort}
    targets:
      - select: {kind: StatefulSet, name: thalweg}
        fieldPaths: ["spec.template.spec.containers.0.env.[name=THALWEG_LISTENER_KAFKA_ADVERTISED].value"]
        options: {delimiter: ":", index: 1}
