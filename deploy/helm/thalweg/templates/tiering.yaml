{{- $tiering := .Values.tiering }}
{{- if and $tiering.s3Url (int .Values.replicas) }}
{{- $name := printf "%s-tiering" (include "thalweg.name" .) }}
{{- $jobName := include "thalweg.hookName" (dict "root" . "job" "tiering") }}
{{- $arguments := list $tiering.s3Url }}
{{- with $tiering.endpoint }}
{{- $arguments = append $arguments (print "--s3-endpoint=" .) }}
{{- end }}
{{- with $tiering.region }}
{{- $arguments = append $arguments (print "--s3-region=" .) }}
{{- end }}
{{- /* The command fails until every pod has restarted with the credentials, so the Job retries for most of its deadline. */}}
{{- $enable := `thalweg cluster tiering enable "$@" --if-not-enabled` }}
{{- $latest := dict "root" . "job" "tiering" "name" $jobName }}
{{- $script := list (include "thalweg.awaitBrokers" .) (include "thalweg.requireLatest" $latest) $enable | join "\n" }}
{{- if $tiering.move }}
{{- $script = printf "%s || true\nthalweg cluster tiering move \"$@\" --s3-env-prefix '%s'" $script ($tiering.envPrefix | default "") }}
{{- end }}
{{- if kindIs "bool" $tiering.continuousBackup }}
{{- $script = printf "%s\nthalweg backup %s" $script ($tiering.continuousBackup | ternary "enable" "disable") }}
{{- end }}
{{- $job := dict "root" . "job" "tiering" "script" $script "options" (dict "extraArgs" $arguments) "volume" (dict "configMap" (dict "name" $name)) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  {{- include "thalweg.namespace" $ }}
  labels: {{- include "thalweg.jobLabels" $job | nindent 4 }}
data: {{- include "thalweg.latestJob" $latest | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $jobName }}
  {{- include "thalweg.namespace" $ }}
  labels: {{- include "thalweg.jobLabels" $job | nindent 4 }}
  annotations: {{- include "thalweg.hookAnnotations" . | nindent 4 }}
    # After the Job of `apply`, so that a fault of the bucket cannot delay a revocation.
    helm.sh/hook-weight: "1"
spec:
  activeDeadlineSeconds: 1800
  ttlSecondsAfterFinished: 86400
  backoffLimit: 8
  template:
    metadata:
      labels: {{- include "thalweg.jobPodLabels" $job | nindent 8 }}
      annotations: {{ toJson .Values.jobs.podAnnotations }}
    spec:
      serviceAccountName: {{ include "thalweg.name" . }}
      {{- include "thalweg.jobPodSpec" $job | nindent 6 }}
{{- end }}
