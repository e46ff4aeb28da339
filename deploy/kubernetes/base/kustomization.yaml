# Three brokers on separate nodes, with TLS and ACLs. Usage:
#   deploy/kubernetes/create-identity.sh NAMESPACE
#   kubectl -n NAMESPACE apply -k deploy/kubernetes/base
# Use an overlay to set the image, the storage class and size, and the resources.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - serviceaccount.yaml
  - service-headless.yaml
  - service-client.yaml
  - poddisruptionbudget.yaml
  - statefulset.yaml
  - identity.yaml
  - pull-policy.yaml
configurations:
  - name-references.yaml
configMapGenerator:
  - name: thalweg-config
    files:
      - thalweg.properties
    options:
      # Matches the chart. During a rollout, the old pods still need the previous ConfigMap.
      annotations: {helm.sh/resource-policy: keep}
# The selector labels. The value of part-of is the name of the StatefulSet; see name-references.yaml.
labels:
  - pairs:
      app.kubernetes.io/name: thalweg
      app.kubernetes.io/part-of: thalweg
    includeSelectors: true
    includeTemplates: true
images:
  - name: thalweg
    newName: thalweg/thalweg
    newTag: 0.7.0-SNAPSHOT
