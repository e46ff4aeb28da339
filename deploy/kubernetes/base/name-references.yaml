# The fields that refer to this cluster's objects by name. Kustomize applies an overlay's namePrefix or nameSuffix to these
# fields too, so that several clusters in one namespace have separate addresses and selectors.
nameReference:
  - kind: StatefulSet
    group: apps
    fieldSpecs:
      - path: metadata/labels/app.kubernetes.io\/part-of
      - path: spec/selector/matchLabels/app.kubernetes.io\/part-of
      - path: spec/selector/app.kubernetes.io\/part-of
        kind: Service
      - path: spec/template/metadata/labels/app.kubernetes.io\/part-of
      - path: spec/template/spec/affinity/podAntiAffinity/preferredDuringSchedulingIgnoredDuringExecution/podAffinityTerm/labelSelector/matchLabels/app.kubernetes.io\/part-of
      - path: spec/template/spec/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution/labelSelector/matchLabels/app.kubernetes.io\/part-of
      - path: spec/template/spec/topologySpreadConstraints/labelSelector/matchLabels/app.kubernetes.io\/part-of
      - path: spec/template/spec/containers/env/value
  - kind: Service
    version: v1
    fieldSpecs:
      - path: spec/template/spec/containers/env/value
  # pull-policy.yaml explains the rest of this file.
  - kind: Namespace
    group: thalweg
    fieldSpecs:
      - {kind: StatefulSet, path: spec/template/spec/containers/imagePullPolicy}
      - {kind: StatefulSet, path: spec/template/spec/initContainers/imagePullPolicy}
images:
  - {kind: Namespace, path: apiVersion}
