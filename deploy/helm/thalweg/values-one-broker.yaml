# One small broker, without replication.
replicas: 1
voters: 1
resources:
  requests: {cpu: 100m, memory: 512Mi}
storage: {size: 5Gi}
