{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "thalweg.name" . }}
  {{- include "thalweg.namespace" $ }}
spec:
  podSelector:
    matchLabels: {{- include "thalweg.labels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "thalweg.labels" . | nindent 14 }}
      ports: [{port: 7400}, {port: 7401}, {port: 7402}]
    - from:
        - podSelector:
            matchLabels: {thalweg-client: "true"}
        - namespaceSelector:
            matchLabels: {thalweg-client: "true"}
      ports: [{port: 7400}, {port: 9092}, {port: 19092}{{ if .Values.schemaRegistry.enabled }}, {port: 8081}{{ end }}{{ if .Values.rest.enabled }}, {port: 8082}{{ end }}]
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: {{ quote .Values.networkPolicy.monitoringNamespace }}
        {{- range .Values.networkPolicy.consoleNamespaces }}
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: {{ quote . }}
        {{- end }}
      ports: [{port: 7480}]
    {{- if ne .Values.external.type "none" }}
    - ports: [{port: 7403}]
    {{- end }}
    {{- if .Values.kafka.external }}
    - ports: [{port: 9092}]
    {{- end }}
    {{- if and .Values.console.service.enabled (ne .Values.console.service.type "ClusterIP") }}
    - ports: [{port: 7480}]
    {{- end }}
{{- end }}
