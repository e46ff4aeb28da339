# Removes TLS and authentication: anyone who can reach a broker can read, write and delete all data.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: statefulset.yaml
  - target: {kind: StatefulSet, name: thalweg}
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: THALWEG_INSECURE, value: "true"}
