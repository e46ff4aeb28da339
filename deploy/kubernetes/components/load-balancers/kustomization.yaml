# Access for clients outside Kubernetes, through one load balancer per broker and one for bootstrap.DOMAIN:7400.
# See docs/operations/kubernetes.md#clients-outside-kubernetes.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../external-port
patches:
  - path: host-names.yaml
  # Local preserves the client's source address, for the audit log and the limit on failed logins.
  - target: {kind: Service, labelSelector: app.kubernetes.io/component=external}
    patch: |-
      - {op: add, path: /spec/type, value: LoadBalancer}
      - {op: add, path: /spec/externalTrafficPolicy, value: Local}
replacements:
  - source: {kind: ConfigMap, name: thalweg-external, fieldPath: data.domain}
    targets:
      - select: {kind: Service, labelSelector: app.kubernetes.io/component=external}
        fieldPaths: ["metadata.annotations.[external-dns.alpha.kubernetes.io/hostname]"]
        options: {delimiter: ".", index: 1}
