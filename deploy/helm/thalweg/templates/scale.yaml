{{- /* Takes `replicas`, and `lowering`, which is true if the release is known to lose pods. */}}
{{- define "thalweg.scaleScript" -}}
if ! brokers=$(thalweg broker list --output json --timeout 30s); then
  {{- if .lowering }}
  echo "Cannot lower replicas without the list of brokers. Repair the cluster first, or skip this check with --no-hooks."
  exit 1
  {{- else }}
  echo "The list of brokers is not available. Continuing, because this rollback may be the repair."
  exit 0
  {{- end }}
fi
for id in $(grep -Eo '"id":[0-9]+' <<<"$brokers"); do
  if ((${id#*:} > {{ .replicas }})); then
    echo "replicas={{ .replicas }} would strand the replicas of broker ${id#*:}. First run: thalweg broker decommission ${id#*:}"
    {{- if not .lowering }}
    echo "Helm rejects upgrades until a rollback succeeds. To cancel this one, roll back to the revision that 'helm history' shows as deployed."
    {{- end }}
    exit 1
  fi
done
{{- end }}

{{- /*
Rejects an upgrade or a rollback that would remove the pod of a registered broker. Argo CD runs neither Job. That is intended: with
a PreSync hook, a sync would not end while a broker is down, and would block the next one. It has the admission policies instead.
*/}}
{{- $name := include "thalweg.name" . }}
{{- $replicas := int .Values.replicas }}
{{- if and $replicas (include "thalweg.hooksRun" .) }}
{{- $hooks := list "pre-rollback" }}
{{- $current := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" -1 | int }}
{{- if lt $replicas $current }}
{{- $hooks = append $hooks "pre-upgrade" }}
{{- else if eq $current 0 }}
{{- /* A stopped cluster cannot list its brokers, but has a claim for each. */}}
{{- with (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-%d" $name (add1 $replicas))).metadata }}
{{- if not (hasKey (.labels | default dict) "thalweg-unguarded") }}
{{- fail (printf "Starting fewer brokers would strand the replicas on %s. Return to the previous count. If that broker was decommissioned, run `kubectl label pvc %s thalweg-unguarded=true`." .name .name) }}
{{- end }}
{{- end }}
{{- end }}
{{- range $hook := $hooks }}
{{- $lowering := eq $hook "pre-upgrade" }}
{{- $script := include "thalweg.scaleScript" (dict "replicas" $replicas "lowering" $lowering) }}
{{- $job := dict "root" $ "job" ($lowering | ternary "scale" "rollback") "script" $script "options" dict }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "thalweg.hookName" $job }}
  {{- include "thalweg.namespace" $ }}
  labels: {{- include "thalweg.jobLabels" $job | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $hook }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  activeDeadlineSeconds: 240
  ttlSecondsAfterFinished: 86400
  backoffLimit: 0
  template:
    metadata:
      {{- /* A classic Istio sidecar would keep the Job from finishing. */}}
      {{- $labels := merge (include "thalweg.jobPodLabels" $job | fromYaml) (dict "sidecar.istio.io/inject" "false") }}
      labels: {{- toYaml $labels | nindent 8 }}
      annotations: {{ toJson $.Values.jobs.podAnnotations }}
    spec:
      serviceAccountName: {{ $name }}
      {{- /* A release without other Jobs may have no other nodes, or its image only on the brokers' nodes. */}}
      {{- if not (or $.Values.jobs.nodeSelector $.Values.jobs.tolerations) }}
      nodeSelector: {{ toJson $.Values.nodeSelector }}
      tolerations: {{ toJson $.Values.tolerations }}
      {{- end }}
      {{- include "thalweg.jobPodSpec" $job | nindent 6 }}
{{- end }}
{{- end }}
