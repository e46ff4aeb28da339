# The rules of deploy/monitoring/alerts.yaml for the Prometheus Operator. They cover all clusters that Prometheus scrapes.
# Example: kubectl kustomize deploy/kubernetes/overlays/production
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - prometheusrule.yaml
