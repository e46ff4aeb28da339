# What load-balancers and tls-routes share; list one of those, not this. Brokers get the port 7403, whose clients are told
# broker-N.DOMAIN. The overlay names the domain in a ConfigMap: docs/operations/kubernetes.md#clients-outside-kubernetes.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - services.yaml
patches:
  # Changes nothing, and fails without the component cert-manager: no open cluster is exposed by mistake.
  - patch: |-
      apiVersion: cert-manager.io/v1
      kind: Certificate
      metadata: {name: thalweg-tls}
  - target: {kind: Certificate, name: thalweg-tls}
    patch: |-
      - {op: add, path: /spec/dnsNames/6, value: "*.DOMAIN"}
  - target: {kind: StatefulSet, name: thalweg}
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: external, containerPort: 7403}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: EXTERNAL_DOMAIN, value: DOMAIN}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: THALWEG_LISTENER_EXTERNAL_BIND, value: "0.0.0.0:7403"}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: THALWEG_LISTENER_EXTERNAL_ADVERTISED, value: "broker-$(THALWEG_BROKER_ID).$(EXTERNAL_DOMAIN):7400"}
  - target: {kind: NetworkPolicy, name: thalweg}
    patch: |-
      - {op: add, path: /spec/ingress/-, value: {ports: [{port: 7403}]}}
  # Only kustomize reads it.
  - patch: |-
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: thalweg-external
        annotations: {config.kubernetes.io/local-config: "true"}
replacements:
  - source: {kind: ConfigMap, name: thalweg-external, fieldPath: data.domain}
    targets:
      - select: {kind: StatefulSet, name: thalweg}
        fieldPaths: ["spec.template.spec.containers.0.env.[name=EXTERNAL_DOMAIN].value"]
      - select: {kind: Certificate, name: thalweg-tls}
        fieldPaths: [spec.dnsNames.6]
        options: {delimiter: ".", index: 1}
