# A node would resolve the default image name at a public registry, where the project does not own it. The pull policy is
# therefore Never, unless an overlay's `images` entry changes the name. Kustomize has no conditions, so this marker, which it
# omits from its output, provides one:
#   1. Its annotations say that it was renamed to Never, from IfNotPresent and from the empty name.
#   2. name-references.yaml makes imagePullPolicy follow that rename, but only for a marker in the API group `thalweg`.
#   3. It also declares the marker's apiVersion as an image, so another image name moves the marker out of that group.
# The kind is Namespace because namePrefix and nameSuffix skip that kind.
apiVersion: thalweg/thalweg
kind: Namespace
metadata:
  name: Never
  annotations:
    config.kubernetes.io/local-config: "true"
    internal.config.kubernetes.io/previousNames: "IfNotPresent,"
    internal.config.kubernetes.io/previousKinds: Namespace,Namespace
    internal.config.kubernetes.io/previousNamespaces: default,default
