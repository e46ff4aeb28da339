{{- define "thalweg.testScript" -}}
active='"activeBrokers":([0-9]+)'
until [[ $(thalweg cluster health --output json) =~ $active ]] && [ "${BASH_REMATCH[1]}" -ge {{ int .Values.replicas }} ]; do
  echo "Waiting for {{ int .Values.replicas }} active brokers."
  sleep 5
done
exec thalweg cluster health
{{- end }}

{{- /* `kubectl apply` would fail to change the finished pod. */}}
{{- if include "thalweg.hooksRun" . }}
{{- $job := dict "root" . "job" "test" "script" (include "thalweg.testScript" .) "options" dict }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "thalweg.name" . }}-test
  {{- include "thalweg.namespace" $ }}
  labels: {{- include "thalweg.jobPodLabels" $job | nindent 4 }}
  {{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
  annotations: {{- merge $hook .Values.jobs.podAnnotations | toYaml | nindent 4 }}
spec:
  activeDeadlineSeconds: 240
  serviceAccountName: {{ include "thalweg.name" . }}
  {{- include "thalweg.jobPodSpec" $job | nindent 2 }}
{{- end }}
