# Serves the schema registry's REST API at thalweg.NAMESPACE.svc:8081. See docs/schemas.md#the-rest-api.
# If the same overlay lists the component network-policy, list this one after it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: StatefulSet, name: thalweg}
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: registry, containerPort: 8081}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: THALWEG_LISTENER_REGISTRY_BIND, value: "0.0.0.0:8081"}
  - target: {kind: Service, name: thalweg}
    patch: |-
      - op: add
        path: /spec/ports/-
        value: {name: registry, port: 8081, targetPort: registry, appProtocol: tcp}
  - target: {kind: NetworkPolicy, name: thalweg}
    patch: |-
      - op: add
        path: /spec/ingress/1/ports/-
        value: {port: 8081}
