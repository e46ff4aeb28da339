# Three brokers that fit on one small node, for testing failures and upgrades, without TLS or authentication.
# Usage: docs/operations/kubernetes.md#a-test-cluster-without-security
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../../components/plaintext
  - ../../components/shared-nodes
patches:
  - target: {kind: StatefulSet, name: thalweg}
    patch: |-
      - {op: replace, path: /spec/template/spec/containers/0/resources/requests, value: {cpu: 100m, memory: 512Mi}}
      - {op: replace, path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage, value: 5Gi}
