# The value of part-of is the name of the StatefulSet, so the policy does not admit the brokers of another cluster.
nameReference:
  - kind: StatefulSet
    group: apps
    fieldSpecs:
      - path: spec/podSelector/matchLabels/app.kubernetes.io\/part-of
        kind: NetworkPolicy
      - path: spec/ingress/from/podSelector/matchLabels/app.kubernetes.io\/part-of
        kind: NetworkPolicy
