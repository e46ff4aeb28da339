# The defaults are equivalent to deploy/kubernetes/base: three brokers without TLS or authentication.
# See docs/operations/kubernetes.md#helm.

# The cluster ID, a UUID from uuidgen. It cannot be changed later. If empty, a fixed ID for test clusters is used.
clusterId: ""
# The number of brokers. Before you lower it, decommission a broker: docs/operations/kubernetes-operations.md#scale-in.
replicas: 3
# The number of initial voters: 1, 3 or 5.
voters: 3

image:
  repository: thalweg/thalweg
  # Defaults to the chart's appVersion.
  tag: ""
  # Names of image pull Secrets.
  pullSecrets: []

# Broker settings, such as `session.timeout: 10s`. See docs/operations/configuration.md.
settings: {}
javaOptions: -Xmx512m -XX:MaxDirectMemorySize=256m
resources:
  requests: {cpu: 500m, memory: 1536Mi}
  limits: {memory: 1536Mi}
storage:
  # To change the size later, see docs/operations/kubernetes-operations.md#expand-the-volumes.
  size: 20Gi
  # If empty, the default storage class is used.
  className: ""

# With `required`, a pod stays Pending if it would share a node with another broker, or unbalance the zones.
antiAffinity: preferred
zoneSpread: preferred
# Use the zone of a broker's node as its rack.
rackFromZone: false
# Required for rackFromZone before Kubernetes 1.35. Needs permission to get nodes: docs/operations/kubernetes.md#zones.
zoneLookup: false
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
# Additional entries for the broker container and pod, in manifest syntax.
extraEnv: []
extraVolumeMounts: []
extraVolumes: []

# Enables TLS and ACLs. Requires cert-manager and the Secret NAME-admin that you create.
certManager:
  enabled: false
networkPolicy:
  enabled: false
  monitoringNamespace: monitoring
# Lets pods authenticate with their service accounts. Requires certManager.
serviceAccounts:
  enabled: false
  issuer: https://kubernetes.default.svc.cluster.local

monitoring:
  podMonitor: false
  # The alerts and the dashboard cover all clusters that one Prometheus scrapes, so enable them in only one release.
  alerts: false
  dashboard: false
  # The labels by which your Prometheus selects PodMonitors and rules.
  labels: {}

# Access from outside Kubernetes, at bootstrap.DOMAIN and broker-N.DOMAIN. Requires certManager.
external:
  # none, load-balancers or tls-routes
  type: none
  domain: ""
  # For load-balancers.
  serviceAnnotations: {}
  sourceRanges: []
  # For tls-routes. The namespace defaults to the namespace of the release.
  gateway: {name: "", namespace: "", port: 443}
