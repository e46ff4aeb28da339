# All brokers share one certificate, so scaling out needs no new one. Brokers load a renewed certificate without a restart.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: thalweg-tls
spec:
  secretName: thalweg-tls
  # Valid for seven days and renewed every two, which tolerates a cert-manager outage of five days.
  duration: 168h
  renewBefore: 120h
  commonName: thalweg-broker
  # dns-names/replacements.yaml inserts the Service names and the namespace by index, so add further names at the end.
  dnsNames:
    # The peer addresses. They match the base, because a running cluster has stored the addresses of its voters.
    - "*.thalweg-headless"
    # The addresses advertised to clients. OpenSSL rejects a wildcard that is followed by only one label.
    - "*.thalweg-headless.thalweg.svc"
    # The bootstrap addresses.
    - thalweg
    - thalweg.thalweg
    - thalweg.thalweg.svc
    - thalweg.thalweg.svc.cluster.local
  # A broker also connects to other brokers as a client.
  usages: [digital signature, server auth, client auth]
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
    rotationPolicy: Always
  issuerRef:
    kind: Issuer
    name: thalweg-brokers
