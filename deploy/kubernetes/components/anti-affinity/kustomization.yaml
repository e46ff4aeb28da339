# Prevents two brokers of a cluster from sharing a node. A pod stays Pending until a node is available.
# Example: kubectl kustomize deploy/kubernetes/overlays/production
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configurations:
  - name-references.yaml
patches:
  - target: {kind: StatefulSet, name: thalweg}
    patch: |-
      - op: replace
        path: /spec/template/spec/affinity/podAntiAffinity
        value:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: thalweg
                  app.kubernetes.io/part-of: thalweg
