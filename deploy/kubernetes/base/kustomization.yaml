# The three-broker base. Try it: kubectl apply -k deploy/kubernetes/base
# Adapt it with an overlay: image, storage class and size, resources, and a cluster id of your own.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - serviceaccount.yaml
  - service-headless.yaml
  - service-client.yaml
  - poddisruptionbudget.yaml
  - statefulset.yaml
configurations:
  - name-references.yaml
configMapGenerator:
  - name: thalweg-config
    files:
      - thalweg.properties
    options:
      # As in the chart: pods that a rollout has not reached yet need the ConfigMap of the version before.
      annotations: {helm.sh/resource-policy: keep}
# Services and the StatefulSet select by these; part-of is the name of the StatefulSet, see name-references.yaml.
labels:
  - pairs:
      app.kubernetes.io/name: thalweg
      app.kubernetes.io/part-of: thalweg
    includeSelectors: true
    includeTemplates: true
images:
  - name: thalweg
    newName: thalweg/thalweg
    newTag: 0.3.0-SNAPSHOT
