{{- /*
A rollback, which may be automatic, must not prune newer topics, shorten retention, or fail on a partition count. Access has a run
of its own, because the cluster may reject an earlier queue setting or schema.
*/}}
{{- define "thalweg.revertScript" -}}
for option in --access-only --keep-records; do
  thalweg apply -f /apply/document.yaml --yes "$@" $([[ $* == *$option* ]] || echo $option)
done
{{- end }}

{{- $document := .Values.apply.document }}
{{- if and $document (int .Values.replicas) }}
{{- $name := printf "%s-apply" (include "thalweg.name" .) }}
{{- $jobName := include "thalweg.hookName" (dict "root" . "job" "apply") }}
{{- $latest := dict "root" . "job" "apply" "name" $jobName }}
{{- $prelude := list (include "thalweg.awaitBrokers" .) (include "thalweg.requireLatest" $latest) }}
{{- $job := dict "root" . "job" "apply" "options" .Values.apply "volume" (dict "configMap" (dict "name" $name)) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  {{- include "thalweg.namespace" $ }}
  labels: {{- include "thalweg.jobLabels" $job | nindent 4 }}
data: {{- include "thalweg.latestJob" $latest | nindent 2 }}
  {{- /* --prune requires the end marker "...". Text is passed unchanged, so that a truncated file is detected. */}}
  document.yaml: {{ kindIs "string" $document | ternary $document (printf "%s\n...\n" (toYaml $document)) | toJson }}
{{- range $rollback := include "thalweg.hooksRun" . | empty | ternary (list false) (list false true) }}
{{- $command := $rollback | ternary (include "thalweg.revertScript" $) `exec thalweg apply -f /apply/document.yaml --yes "$@"` }}
{{- $_ := set $job "script" (append $prelude $command | join "\n") }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $rollback | ternary (include "thalweg.hookName" (dict "root" $ "job" "revert")) $jobName }}
  {{- include "thalweg.namespace" $ }}
  labels: {{- include "thalweg.jobLabels" $job | nindent 4 }}
  {{- if $rollback }}
  annotations: {helm.sh/hook: post-rollback, helm.sh/hook-delete-policy: before-hook-creation}
  {{- else }}
  annotations: {{- include "thalweg.hookAnnotations" $ | nindent 4 }}
  {{- end }}
spec:
  activeDeadlineSeconds: 1800
  ttlSecondsAfterFinished: 86400
  backoffLimit: 4
  # Exit code 2 means an invalid document or option, which a retry cannot fix.
  podFailurePolicy:
    rules:
      - action: FailJob
        onExitCodes: {operator: In, values: [2]}
  template:
    metadata:
      labels: {{- include "thalweg.jobPodLabels" $job | nindent 8 }}
      annotations: {{ toJson $.Values.jobs.podAnnotations }}
    spec:
      serviceAccountName: {{ include "thalweg.name" $ }}
      {{- include "thalweg.jobPodSpec" $job | nindent 6 }}
{{- end }}
{{- end }}
