{{- if .Values.certManager.enabled }}
{{- $name := include "thalweg.name" . }}
{{- if not .Values.certManager.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-self-signed
  {{- include "thalweg.namespace" $ }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-ca
  {{- include "thalweg.namespace" $ }}
spec:
  isCA: true
  commonName: thalweg-ca
  secretName: {{ $name }}-ca
  duration: 87600h
  renewBefore: 8760h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {kind: Issuer, name: {{ $name }}-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-brokers
  {{- include "thalweg.namespace" $ }}
spec:
  ca: {secretName: {{ $name }}-ca}
{{- end }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-tls
  {{- include "thalweg.namespace" $ }}
spec:
  secretName: {{ $name }}-tls
  duration: 168h
  renewBefore: 120h
  commonName: thalweg-broker
  dnsNames: {{ include "thalweg.dnsNames" . }}
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  issuerRef: {{ .Values.certManager.issuerRef | default (dict "kind" "Issuer" "name" (printf "%s-brokers" $name)) | toJson }}
{{- end }}
