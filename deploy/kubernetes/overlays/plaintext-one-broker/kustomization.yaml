# One broker for development, without TLS, authentication or replication.
# Usage: docs/operations/kubernetes.md#a-test-cluster-without-security
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../../components/plaintext
replicas:
  - {name: thalweg, count: 1}
patches:
  # Patches by index, because a strategic merge would move the variable ahead of the variables that it refers to.
  - target: {kind: StatefulSet, name: thalweg}
    patch: |-
      - {op: test, path: /spec/template/spec/containers/0/env/8/name, value: THALWEG_METADATA_VOTERS}
      - {op: replace, path: /spec/template/spec/containers/0/env/8/value, value: "1@$(SET_NAME)-1.$(SERVICE_NAME):7401:7402"}
      - {op: replace, path: /spec/template/spec/containers/0/resources/requests, value: {cpu: 100m, memory: 512Mi}}
      - {op: replace, path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage, value: 5Gi}
      - {op: replace, path: /spec/template/spec/containers/0/readinessProbe/initialDelaySeconds, value: 0}
