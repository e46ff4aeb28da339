# ExternalDNS creates the DNS records from these annotations. Without ExternalDNS, create the records manually.
apiVersion: v1
kind: Service
metadata:
  name: thalweg-bootstrap
  annotations: {external-dns.alpha.kubernetes.io/hostname: bootstrap.DOMAIN}
---
apiVersion: v1
kind: Service
metadata:
  name: thalweg-broker-1
  annotations: {external-dns.alpha.kubernetes.io/hostname: broker-1.DOMAIN}
---
apiVersion: v1
kind: Service
metadata:
  name: thalweg-broker-2
  annotations: {external-dns.alpha.kubernetes.io/hostname: broker-2.DOMAIN}
---
apiVersion: v1
kind: Service
metadata:
  name: thalweg-broker-3
  annotations: {external-dns.alpha.kubernetes.io/hostname: broker-3.DOMAIN}
