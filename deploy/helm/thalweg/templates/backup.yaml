{{- $backup := .Values.backup }}
{{- if $backup.enabled }}
{{- $name := printf "%s-backup" (include "thalweg.name" .) }}
{{- $store := $backup.s3Url | default (printf "/backup/%s" (include "thalweg.name" .)) | replace "'" `'\''` | squote }}
{{- $steps := list (printf `thalweg backup create %s "$@"` $store) }}
{{- if $backup.verify }}
{{- $steps = append $steps (printf "thalweg backup verify %s" $store) }}
{{- end }}
{{- $days := eq (int $backup.keepDays) 0 | ternary "" (printf " --keep-days %d" (int $backup.keepDays)) }}
{{- $forget := empty $backup.forgetTopics | ternary "" (printf " --forget-topic='%s'" (join "," $backup.forgetTopics)) }}
{{- $steps = append $steps (printf "thalweg backup prune %s --keep %d%s%s" $store (int $backup.keep) $days $forget) }}
{{- $job := dict "root" . "job" "backup" "script" (join "\n" $steps) "options" $backup }}
{{- with $backup.claimName }}
{{- $_ := set $job "volume" (dict "persistentVolumeClaim" (dict "claimName" .)) }}
{{- end }}
{{- /* A separate account, so that the brokers get no access to the bucket. */}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  {{- include "thalweg.namespace" $ }}
  labels: {{- include "thalweg.jobLabels" $job | nindent 4 }}
  {{- with $backup.serviceAccountAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  {{- include "thalweg.namespace" $ }}
  labels: {{- include "thalweg.jobLabels" $job | nindent 4 }}
spec:
  schedule: {{ quote $backup.schedule }}
  suspend: {{ eq (int .Values.replicas) 0 }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: {{ $backup.activeDeadlineSeconds | int }}
      backoffLimit: 2
      template:
        metadata:
          labels: {{- include "thalweg.jobPodLabels" $job | nindent 12 }}
          annotations: {{ toJson .Values.jobs.podAnnotations }}
        spec:
          serviceAccountName: {{ $name }}
          {{- include "thalweg.jobPodSpec" $job | nindent 10 }}
{{- end }}
