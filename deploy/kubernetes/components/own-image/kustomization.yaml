# Removes the marker in base/pull-policy.yaml, so that nodes can pull an image that is set with a patch or after rendering.
# See docs/operations/kubernetes.md#the-image.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: Namespace, name: Never}
    patch: |-
      $patch: delete
      kind: Namespace
      metadata: {name: Never}
