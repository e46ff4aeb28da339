{{- $external := .Values.external }}
{{- if ne $external.type "none" }}
{{- /* Index 0 is the bootstrap Service. With replicas set to 0, the voters keep their Services and addresses. */}}
{{- range $broker := max .Values.replicas .Values.voters | add1 | int | until }}
{{- $host := eq $broker 0 | ternary "bootstrap" (printf "broker-%d" $broker) }}
{{- $name := printf "%s-%s" (include "thalweg.name" $) $host }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  {{- include "thalweg.namespace" $ }}
  labels: {app.kubernetes.io/component: external}
  {{- if eq $external.type "load-balancers" }}
  {{- $dns := dict "external-dns.alpha.kubernetes.io/hostname" (printf "%s.%s" $host $external.domain) }}
  annotations: {{- merge $dns $external.serviceAnnotations | toYaml | nindent 4 }}
  {{- end }}
spec:
  {{- if eq $external.type "load-balancers" }}
  type: LoadBalancer
  externalTrafficPolicy: Local
  {{- with $external.sourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  {{- end }}
  selector: {{- include "thalweg.labels" $ | nindent 4 }}
  {{- if $broker }}
    apps.kubernetes.io/pod-index: {{ quote $broker }}
  publishNotReadyAddresses: true
  {{- end }}
  ports:
    - {name: external, port: 7400, targetPort: external, appProtocol: tcp}
    {{- if $.Values.kafka.external }}
    - {name: kafka, port: 9092, targetPort: kafka, appProtocol: tcp}
    {{- end }}
{{- if eq $external.type "tls-routes" }}
{{- $gateway := required "external.gateway.name is required for tls-routes." $external.gateway.name }}
{{- $parents := dict "name" $gateway "namespace" ($external.gateway.namespace | default $.Release.Namespace) | list | toJson }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata:
  name: {{ $name }}
  {{- include "thalweg.namespace" $ }}
spec:
  parentRefs: {{ $parents }}
  hostnames: [{{ $host }}.{{ $external.domain }}]
  rules:
    - backendRefs: [{name: {{ $name }}, port: 7400}]
{{- if $.Values.kafka.external }}
{{- $kafkaHost := printf "kafka-%s" (trimPrefix "broker-" $host) }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata:
  name: {{ include "thalweg.name" $ }}-{{ $kafkaHost }}
  {{- include "thalweg.namespace" $ }}
  labels: {app.kubernetes.io/component: kafka}
spec:
  parentRefs: {{ $parents }}
  hostnames: [{{ $kafkaHost }}.{{ $external.domain }}]
  rules:
    - backendRefs: [{name: {{ $name }}, port: 9092}]
{{- end }}
{{- end }}
{{- end }}
{{- end }}
