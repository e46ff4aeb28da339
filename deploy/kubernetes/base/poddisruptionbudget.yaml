apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: thalweg
spec:
  maxUnavailable: 1
  # A pod that is not ready may still be a voter or an in-sync replica, so AlwaysAllow could break the quorum.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels: {}
