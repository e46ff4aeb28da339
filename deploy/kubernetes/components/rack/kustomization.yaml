# Uses the zone of a broker's node as its rack, which places the replicas of a partition in different zones. Requires
# Kubernetes 1.35, which copies the zone label from the node to the pod, or the component zone-lookup.
# Example: kubectl kustomize deploy/kubernetes/overlays/production
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: statefulset.yaml
