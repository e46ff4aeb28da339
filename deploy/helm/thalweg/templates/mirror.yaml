{{- $mirror := .Values.mirror }}
{{- if $mirror.enabled }}
{{- $name := printf "%s-mirror" (include "thalweg.name" .) }}
{{- $source := $mirror.source }}
{{- $tls := include "thalweg.tlsSecret" . }}
{{- $port := 7490 }}
{{- $args := list "--to=/run/thalweg/target/client.properties" (printf "--metrics-address=*:%d" $port) }}
{{- if eq $source.type "kafka" }}
{{- $args = append $args (print "--from-kafka=" (required "mirror.source.bootstrap is required for Kafka." $source.bootstrap)) }}
{{- if $source.secretName }}
{{- $args = append $args "--kafka-config=/mirror/client.properties" }}
{{- end }}
{{- else if eq (empty $source.bootstrap) (empty $source.secretName) }}
{{- fail "mirror requires exactly one source: set mirror.source.bootstrap or mirror.source.secretName." }}
{{- else }}
{{- $args = append $args (print "--from=" ($source.bootstrap | default "/mirror/client.properties")) }}
{{- end }}
{{- if $mirror.followAccess }}
{{- if not $tls }}
{{- fail "mirror.followAccess requires TLS: set certManager.enabled or tls.secretName." }}
{{- end }}
{{- $args = append $args "--follow-access" }}
{{- end }}
{{- $options := deepCopy $mirror }}
{{- $_ := set $options "extraArgs" (concat $args ($mirror.extraArgs | default list)) }}
{{- $_ = set $options "extraVolumes" (append ($mirror.extraVolumes | default list) (dict "name" "target" "configMap" (dict "name" $name))) }}
{{- $_ = set $options "extraVolumeMounts" (append ($mirror.extraVolumeMounts | default list) (dict "name" "target" "mountPath" "/run/thalweg/target")) }}
{{- $job := dict "root" . "job" "mirror" "script" `exec thalweg mirror "$@"` "options" $options "port" $port }}
{{- with $source.secretName }}
{{- $_ = set $job "volume" (dict "secret" (dict "secretName" . "defaultMode" 288)) }}
{{- end }}
{{- /* The mirror has two clusters, so it ignores the connection settings in the environment. */}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  {{- include "thalweg.namespace" $ }}
  labels: {{- include "thalweg.jobLabels" $job | nindent 4 }}
data:
  client.properties: |
    bootstrap = {{ include "thalweg.name" . }}.{{ .Release.Namespace }}.svc:7400
    {{- if $tls }}
    tls.ca = /run/thalweg/tls/ca.crt
    token.file = /run/thalweg/admin/secret
    {{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  {{- include "thalweg.namespace" $ }}
  labels: {{- include "thalweg.jobLabels" $job | nindent 4 }}
spec:
  replicas: {{ min 1 (int .Values.replicas) }}
  strategy: {type: Recreate}
  selector:
    matchLabels: {{- include "thalweg.jobLabels" $job | nindent 6 }}
  template:
    metadata:
      labels: {{- include "thalweg.jobPodLabels" $job | nindent 8 }}
      {{- $evict := dict "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes" "tmp" }}
      annotations: {{ mergeOverwrite $evict .Values.jobs.podAnnotations | toJson }}
    spec:
      {{- include "thalweg.jobPodSpec" $job | nindent 6 }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  {{- include "thalweg.namespace" $ }}
spec:
  podSelector:
    matchLabels: {{- include "thalweg.jobLabels" $job | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: {{ quote .Values.networkPolicy.monitoringNamespace }}
      ports: [{port: {{ $port }}}]
{{- end }}
{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  {{- include "thalweg.namespace" $ }}
  {{- with .Values.monitoring.labels }}
  labels: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  jobLabel: app.kubernetes.io/part-of
  selector:
    matchLabels: {{- include "thalweg.jobLabels" $job | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      path: /metrics
      interval: 15s
      {{- /* Each pod continues the series of the previous one, which the alerts would otherwise miss. */}}
      relabelings:
        - {action: replace, replacement: mirror, targetLabel: component}
        - {action: replace, replacement: {{ $name }}, targetLabel: instance}
        - {action: labeldrop, regex: pod}
{{- end }}
{{- end }}
