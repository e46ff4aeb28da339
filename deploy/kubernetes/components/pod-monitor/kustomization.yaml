# Makes the Prometheus Operator scrape each broker.
# Example: kubectl kustomize deploy/kubernetes/overlays/production
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - podmonitor.yaml
patches:
  # The alerts and the dashboard need topic and group names. They are visible on port 7480, which network-policy restricts.
  - target: {kind: StatefulSet, name: thalweg}
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: THALWEG_METRICS_NAMES, value: "true"}
