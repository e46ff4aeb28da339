# The common part of kafka-load-balancers and kafka-tls-routes; list one of those components instead.
# Port 9092 then advertises the external addresses, so clients inside Kubernetes use thalweg.NAMESPACE.svc:19092.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: StatefulSet, name: thalweg}
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: kafka-internal, containerPort: 19092}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: THALWEG_LISTENER_KAFKA_INTERNAL_ADVERTISED, value: "$(POD_NAME).$(SERVICE_NAME).$(POD_NAMESPACE).svc:19092"}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: THALWEG_LISTENER_KAFKA_INTERNAL_BIND, value: "0.0.0.0:19092"}
  - target: {kind: Service, name: thalweg|thalweg-headless}
    patch: |-
      - op: add
        path: /spec/ports/-
        value: {name: kafka-internal, port: 19092, targetPort: kafka-internal, appProtocol: tcp}
  - target: {kind: Service, labelSelector: app.kubernetes.io/component=external}
    patch: |-
      - op: add
        path: /spec/ports/-
        value: {name: kafka, port: 9092, targetPort: kafka, appProtocol: tcp}
  - target: {kind: NetworkPolicy, name: thalweg}
    patch: |-
      - {op: add, path: /spec/ingress/-, value: {ports: [{port: 9092}]}}
  # The including component appends the variable again, because it must follow EXTERNAL_DOMAIN.
  - patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: thalweg}
      spec:
        template:
          spec:
            containers:
              - name: broker
                env: [{name: THALWEG_LISTENER_KAFKA_ADVERTISED, $patch: delete}]
replacements:
  # Fails without the component kafka.
  - source: {kind: StatefulSet, name: thalweg, fieldPath: "spec.template.spec.containers.0.ports.[name=kafka].name"}
    targets:
      - select: {kind: Service, labelSelector: app.kubernetes.io/component=external}
        fieldPaths: ["spec.ports.[name=kafka].targetPort"]
