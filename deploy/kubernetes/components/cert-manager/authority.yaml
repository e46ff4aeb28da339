# A CA dedicated to this cluster, because anyone who can request certificates from the brokers' issuer can act as a broker.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: thalweg-self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: thalweg-ca
spec:
  isCA: true
  commonName: thalweg-ca
  secretName: thalweg-ca
  # Valid for ten years, and renewed one year before expiry.
  duration: 87600h
  renewBefore: 8760h
  privateKey:
    algorithm: ECDSA
    size: 256
    # With a new key, clients and brokers that still have the old ca.crt would reject the next broker certificate.
    rotationPolicy: Never
  issuerRef:
    kind: Issuer
    name: thalweg-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: thalweg-brokers
spec:
  ca:
    secretName: thalweg-ca
