apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: thalweg
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: thalweg
      app.kubernetes.io/part-of: thalweg
  policyTypes: [Ingress]
  ingress:
    # Brokers. They use the client port for the console and for `kubectl exec … thalweg`.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: thalweg
              app.kubernetes.io/part-of: thalweg
      ports:
        - port: 7400
        - port: 7401
        - port: 7402
    # Applications: labeled pods in this namespace, and all pods in labeled namespaces.
    - from:
        - podSelector:
            matchLabels: {thalweg-client: "true"}
        - namespaceSelector:
            matchLabels: {thalweg-client: "true"}
      ports:
        - port: 7400
        # The Kafka ports. They are listed here, so that the order of the components kafka and network-policy does not matter.
        - port: 9092
        - port: 19092
    # Prometheus. Probes need no rule, because policies never block traffic from the pod's own node.
    # This port also serves the console, so that namespace can read records unless ACLs are enforced.
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
      ports:
        - port: 7480
