{{- $name := printf "%s-console" (include "thalweg.name" .) }}
{{- $service := .Values.console.service }}
{{- $ingress := .Values.console.ingress }}
{{- $scheme := include "thalweg.https" . | empty | ternary "http" "https" }}
{{- if or $service.enabled $ingress.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  {{- include "thalweg.namespace" $ }}
  labels: {{- include "thalweg.labels" . | nindent 4 }}
  {{- with $service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  # Except with single sign-on, a console session is valid only at the broker that created it.
  sessionAffinity: ClientIP
  selector: {{- include "thalweg.labels" . | nindent 4 }}
  ports:
    - {name: {{ $scheme }}, port: 7480, targetPort: http, appProtocol: {{ $scheme }}}
{{- end }}
{{- if $ingress.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  {{- include "thalweg.namespace" $ }}
  labels: {{- include "thalweg.labels" . | nindent 4 }}
  {{- with $ingress.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: [{{ quote $ingress.host }}]
      {{- with $ingress.tlsSecretName }}
      secretName: {{ quote . }}
      {{- end }}
  rules:
    - host: {{ quote $ingress.host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: {name: {{ $name }}, port: {number: 7480}}
{{- end }}
