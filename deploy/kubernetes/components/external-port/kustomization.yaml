# The common part of load-balancers and tls-routes; list one of those components instead. Opens port 7403, which advertises
# broker-N.DOMAIN. The overlay sets the domain in a ConfigMap: docs/operations/kubernetes.md#clients-outside-kubernetes.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - services.yaml
patches:
  # This empty patch fails without the component cert-manager, so that an unsecured cluster cannot be exposed by mistake.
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
  # Omits the ConfigMap from the output, because only kustomize reads it.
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
