# Equivalent to deploy/kubernetes/overlays/production.
settings:
  log.format: json
javaOptions: -Xmx2g -XX:MaxDirectMemorySize=512m
resources:
  requests: {cpu: "2", memory: 6Gi}
  limits: {memory: 6Gi}
storage: {size: 200Gi}
zoneSpread: required
rackFromZone: true
certManager: {enabled: true}
networkPolicy: {enabled: true}
monitoring: {podMonitor: true, alerts: true, dashboard: true}
