# The overlay `secure` on three nodes in different zones, with monitoring and larger resources. Requires cert-manager, the
# Prometheus Operator, and Kubernetes 1.35 or the component zone-lookup. See docs/operations/kubernetes.md#production.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: thalweg
resources:
  - ../secure
components:
  - ../../components/rack
  - ../../components/pod-monitor
  - ../../components/alerts
  - ../../components/dashboard
patches:
  - path: statefulset.yaml
  - target: {kind: StatefulSet, name: thalweg}
    patch: |-
      - {op: replace, path: /spec/template/spec/topologySpreadConstraints/0/whenUnsatisfiable, value: DoNotSchedule}
      - {op: replace, path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage, value: 200Gi}
