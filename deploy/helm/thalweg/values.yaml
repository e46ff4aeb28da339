# The defaults give three brokers on separate nodes, with TLS, ACLs and a network policy.
# See docs/operations/kubernetes.md.

# The cluster ID, a UUID. It cannot be changed later. If empty, a new cluster gets a random ID, and an existing one keeps its ID.
clusterId: ""
# Lets clients connect without TLS or a credential: anyone who reaches a broker can read and delete all data. The chart then
# creates no certificates.
insecure: false
# The number of brokers. Before you lower it, decommission a broker: docs/operations/kubernetes.md#scale-in.
replicas: 3
# The number of initial voters: 1, 3 or 5.
voters: 3

image:
  # Nodes never pull the name thalweg/thalweg: docs/operations/kubernetes.md#the-image.
  repository: thalweg/thalweg
  # Defaults to the chart's appVersion.
  tag: ""
  # sha256:HEX. Takes precedence over the tag.
  digest: ""
  # Always, IfNotPresent or Never. If empty, the Kubernetes default is used.
  pullPolicy: ""
  # Names of image pull Secrets.
  pullSecrets: []

# Broker settings, such as `session.timeout: 10s`. See docs/operations/configuration.md.
settings: {}
# Without -Xmx, the heap follows resources.limits.memory, or is 512 MiB if there is no limit. See docs/operations/install.md.
javaOptions: ""
# For `kubectl exec … thalweg`, whose JVM shares the memory limit with the broker. It also gets the -D options of javaOptions.
commandJavaOptions: -Xmx192m -XX:MaxDirectMemorySize=128m
resources:
  requests: {cpu: 500m, memory: 1536Mi}
  limits: {memory: 1536Mi}
storage:
  # To change the size later, see docs/operations/kubernetes.md#expand-the-volumes.
  size: 20Gi
  # If empty, the default storage class is used.
  className: ""
# The size limit of /tmp, which holds native libraries. Kubernetes evicts a pod that exceeds it. Empty for no limit.
tmpSizeLimit: 512Mi

probes:
  startup: {periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 120}
  readiness: {periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 3}
  liveness: {periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
# Lets cached DNS entries for a replaced pod expire before a rollout stops the next pod.
# With several voters, it is also the default of probes.readiness.initialDelaySeconds, which does the same for drains.
minReadySeconds: 30
# Limits how long a stopping broker waits for another broker that is down. The chart sets shutdown.timeout to 15 s less.
terminationGracePeriodSeconds: 3600
# Guards the rollouts and the scaling of all releases, so enable it in only one. Requires Kubernetes 1.30 and cluster-wide
# permissions. See docs/operations/kubernetes.md#admission-policies.
admissionPolicies: false
podDisruptionBudget:
  enabled: true
  # 0 blocks all evictions. 2 requires five voters, and five replicas of every topic.
  maxUnavailable: 1
  # A pod that is not ready may still be a voter or an in-sync replica, so AlwaysAllow can break the quorum.
  unhealthyPodEvictionPolicy: IfHealthyBudget

# The security contexts of all pods and containers of the chart.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
# Omits runAsUser, runAsGroup and fsGroup, so that OpenShift can assign them.
openShift: false
# Annotations of the brokers' ServiceAccount.
serviceAccountAnnotations: {}

# With `required`, a pod stays Pending if it would share a node with another broker, or unbalance the zones.
# With `preferred`, one node or zone may hold all replicas of a partition.
antiAffinity: required
zoneSpread: preferred
# minDomains and nodeTaintsPolicy of that constraint. Give a new cluster {minDomains: 3}: docs/operations/kubernetes.md#zones.
zoneSpreadOptions: {}
# Use the zone of a broker's node as its rack.
rackFromZone: false
# Required for rackFromZone before Kubernetes 1.35. Needs permission to get nodes: docs/operations/kubernetes.md#zones.
zoneLookup: false
# nodeAffinity, podAffinity or podAntiAffinity, in manifest syntax. A podAntiAffinity replaces the rule of antiAffinity.
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
# Additional entries for the broker container and pod, in manifest syntax.
extraEnv: []
extraVolumeMounts: []
extraVolumes: []
initContainers: []
sidecars: []

# Without certManager.enabled or tls.secretName, the chart creates a CA and the brokers' certificate itself.
certManager:
  enabled: false
  # Your own issuer, such as {kind: ClusterIssuer, name: internal}. If empty, the chart creates a CA for this cluster.
  issuerRef: {}
  # Further names for the brokers' certificate.
  extraDnsNames: []
tls:
  # Your own Secret with tls.crt, tls.key and ca.crt. See docs/operations/kubernetes.md#certificates.
  secretName: ""
# Your own Secret with the admin secret under the key `secret`. If empty, the chart creates NAME-admin.
adminSecretName: ""
networkPolicy:
  # auto is true, but stops an upgrade that would add the policy to a running cluster and cut off its clients.
  enabled: auto
  monitoringNamespace: monitoring
  # Further namespaces that may reach the console, such as the namespace of the ingress controller.
  consoleNamespaces: []
# Lets pods authenticate with their service accounts. Requires TLS.
serviceAccounts:
  enabled: false
  # If empty, the issuer of the brokers' own tokens.
  issuer: ""
  # With /kubernetes.io/namespace, the namespace of a pod is its role.
  rolesClaim: ""
# Accepts the JWTs of CI jobs, beside those of service accounts. Requires TLS. See docs/operations/security.md.
ciJobs:
  # The issuer's URL. If empty, this is disabled.
  issuer: ""
  audience: ""
  # If empty, the broker's defaults apply.
  userClaim: ""
  rolesClaim: ""
  # NAME=VALUE, such as repository_owner_id=123456. Repeat a name to allow several values.
  requiredClaims: []
# Lets people log in at an OpenID Connect provider. Requires TLS. See docs/operations/security.md#single-sign-on.
sso:
  # The provider's URL. If empty, single sign-on is disabled.
  issuer: ""
  clientId: ""
  # If that client has a secret: a Secret with the key `secret`, and a public client for the command line.
  clientSecretName: ""
  cliClientId: ""
  # Only for Google. It is not confidential: the brokers give it to anyone who asks.
  cliClientSecret: ""
  # For a provider that compares the port of the command line's redirect URI. If 0, any free port is used.
  cliRedirectPort: 0
  # If empty, the broker's defaults apply.
  userClaim: ""
  rolesClaim: ""
  scopes: []
  # NAME=VALUE, such as hd=example.com. Repeat a name to allow several values.
  requiredClaims: []
  # Accepts the claim email without email_verified.
  trustEmail: false
  # NAME=VALUE, such as access_type=offline.
  authorizationParameters: []
  # A ConfigMap with the provider's CA under the key ca.crt. If empty, the JVM's trust store is used.
  caConfigMapName: ""
  # The address at which browsers open the console. Defaults to the host of console.ingress.
  consoleUrl: ""

monitoring:
  podMonitor: false
  # The alerts and the dashboard cover all clusters that one Prometheus scrapes, so enable them in only one release.
  alerts: false
  dashboard: false
  # The labels by which your Prometheus selects PodMonitors and rules.
  labels: {}

# Access from outside Kubernetes, at bootstrap.DOMAIN and broker-N.DOMAIN. Requires TLS.
external:
  # none, load-balancers or tls-routes
  type: none
  domain: ""
  # For load-balancers.
  serviceAnnotations: {}
  sourceRanges: []
  # For tls-routes. The namespace defaults to the namespace of the release.
  gateway: {name: "", namespace: "", port: 443}

kafka:
  # Opens the Kafka port at NAME.NAMESPACE.svc:9092.
  enabled: false
  # Also exposes the port through `external`. Clients inside Kubernetes then use a second listener, at NAME.NAMESPACE.svc:19092.
  external: false

schemaRegistry:
  # Serves the schema registry's REST API at NAME.NAMESPACE.svc:8081.
  enabled: false

rest:
  # Serves records over HTTP at NAME.NAMESPACE.svc:8082. See docs/http-records.md.
  enabled: false

console:
  # The Service NAME-console, on port 7480. With TLS, it requires the setting `http.tls: true`.
  service:
    enabled: false
    # A type other than ClusterIP requires TLS.
    type: ClusterIP
    annotations: {}
  # Also creates the Service. Requires TLS. See docs/operations/kubernetes.md#console.
  ingress:
    enabled: false
    host: ""
    className: ""
    annotations: {}
    # The Secret with the certificate for `host`. If empty, the ingress controller uses its default certificate.
    tlsSecretName: ""

# Moves older records to a bucket. See docs/operations/kubernetes.md#tiered-storage.
tiering:
  # s3://BUCKET/PATH. Removing the value does not disable tiering, and changing it needs `move`.
  s3Url: ""
  # The S3 server, as https://HOST[:PORT], and its region.
  endpoint: ""
  region: ""
  # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY for the brokers. For an IAM role, set serviceAccountAnnotations.
  secretName: ""
  # true turns the continuous backup on, and false turns it off. If empty, the chart does not change it.
  continuousBackup: ""
  # Whether a changed s3Url or endpoint moves the tier. Otherwise, the upgrade fails.
  move: false
  # With NEW_, the brokers use NEW_AWS_ACCESS_KEY_ID and so on for the location that they move to.
  envPrefix: ""

# A CronJob that creates, verifies and prunes backups. See docs/operations/kubernetes.md#backups.
backup:
  enabled: false
  schedule: 0 3 * * *
  # A Job fails after this time (23 hours), so that a stuck pod does not block later backups.
  activeDeadlineSeconds: 82800
  # Set one of these: an existing PersistentVolumeClaim, or s3://BUCKET/PREFIX.
  claimName: ""
  s3Url: ""
  verify: true
  # A backup is removed when it is neither among the newest `keep` backups nor younger than `keepDays`.
  keep: 7
  keepDays: 30
  # The last copy of a deleted or recreated topic stays for another 90 days, unless the topic is listed here.
  forgetTopics: []
  # Further options of `thalweg backup create`, such as [--exclude, "tmp-*"].
  extraArgs: []
  # For the S3 endpoint and credentials, in manifest syntax.
  extraEnv: []
  extraEnvFrom: []
  extraVolumeMounts: []
  extraVolumes: []
  # Annotations of the ServiceAccount NAME-backup, such as an IAM role.
  serviceAccountAnnotations: {}

# A Job that runs `thalweg apply` after each install and upgrade. See docs/operations/kubernetes.md#topics-users-and-acls.
apply:
  # The topics, users, acls and quotas, as YAML or as text from --set-file. If empty, no Job runs.
  document:
  # Further options of `thalweg apply`.
  extraArgs: []
  # For Secrets that the document refers to, in manifest syntax.
  extraEnv: []
  extraEnvFrom: []
  extraVolumeMounts: []
  extraVolumes: []

# A Deployment that runs `thalweg mirror`, with this cluster as the standby. See docs/operations/kubernetes.md#standby.
mirror:
  enabled: false
  source:
    # thalweg or kafka
    type: thalweg
    # HOST:PORT[,...]. Leave it empty for a Thalweg source with secretName, whose profile names the brokers.
    bootstrap: ""
    # A Secret that is mounted at /mirror. Its key client.properties is a profile, or the properties of Kafka's client.
    secretName: ""
  # Keeps users, tokens, ACLs and quotas like the source's, and deletes this cluster's others.
  followAccess: false
  # Further options of `thalweg mirror`, such as [--exclude, "tmp-*"].
  extraArgs: []
  extraEnv: []
  extraEnvFrom: []
  extraVolumeMounts: []
  extraVolumes: []
  # If empty, jobs.resources applies.
  resources: {}

# The pods of backup, mirror, apply, tiering, the scale-in check and `helm test`.
jobs:
  # For `helm template`: a value that is new for each deployment, such as a commit ID. If empty, Jobs get a random suffix.
  runId: ""
  javaOptions: -Xmx512m -XX:MaxDirectMemorySize=256m
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}
  podLabels: {}
