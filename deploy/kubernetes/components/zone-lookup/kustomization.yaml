# Makes the component rack work before Kubernetes 1.35: an init container reads the node's zone from the API server.
# List it after rack. The service account needs permission to get nodes: docs/operations/kubernetes.md#zones.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: statefulset.yaml
replacements:
  - source: {kind: StatefulSet, name: thalweg, fieldPath: spec.template.spec.containers.0.image}
    targets:
      - select: {kind: StatefulSet, name: thalweg}
        fieldPaths: ["spec.template.spec.initContainers.[name=zone].image"]
