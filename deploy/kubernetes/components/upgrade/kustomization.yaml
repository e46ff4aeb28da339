# Upgrades data below format 6. First stop all brokers: docs/operations/kubernetes.md#older-data.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: StatefulSet, name: thalweg}
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: THALWEG_UPGRADE, value: "true"}
