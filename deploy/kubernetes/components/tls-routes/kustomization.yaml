# Access for clients outside Kubernetes, through a gateway that routes TLS connections by SNI. Requires Gateway API 1.5.
# See docs/operations/kubernetes.md#clients-outside-kubernetes.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../external-port
resources:
  - routes.yaml
configurations:
  - name-references.yaml
replacements:
  - source: {kind: ConfigMap, name: thalweg-external, fieldPath: data.domain}
    targets:
      - select: {kind: TLSRoute}
        fieldPaths: [spec.hostnames.0]
        options: {delimiter: ".", index: 1}
  - source: {kind: ConfigMap, name: thalweg-external, fieldPath: data.gateway}
    targets:
      - select: {kind: TLSRoute}
        fieldPaths: [spec.parentRefs.0.name]
  - source: {kind: ConfigMap, name: thalweg-external, fieldPath: data.gatewayNamespace}
    targets:
      - select: {kind: TLSRoute}
        fieldPaths: [spec.parentRefs.0.namespace]
  - source: {kind: ConfigMap, name: thalweg-external, fieldPath: data.gatewayPort}
    targets:
      - select: {kind: StatefulSet, name: thalweg}
        fieldPaths: ["spec.template.spec.containers.0.env.[name=THALWEG_LISTENER_EXTERNAL_ADVERTISED].value"]
        options: {delimiter: ":", index: 1}
