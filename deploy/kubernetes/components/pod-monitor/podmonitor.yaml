apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: thalweg
spec:
  # The job is the name of the StatefulSet. The alerts and the dashboard identify a cluster by namespace and job.
  jobLabel: app.kubernetes.io/part-of
  selector:
    matchLabels:
      app.kubernetes.io/name: thalweg
      app.kubernetes.io/part-of: thalweg
  podMetricsEndpoints:
    - port: http
      path: /metrics
      interval: 15s
      relabelings:
        # Uses the pod name as the instance, because the pod IP changes with each restart.
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
