# Installs deploy/monitoring/dashboard.json as a ConfigMap for the sidecar of Grafana's Helm chart.
# Example: kubectl kustomize deploy/kubernetes/overlays/production
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - ../../../monitoring
