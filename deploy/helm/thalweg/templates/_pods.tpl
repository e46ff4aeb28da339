{{/* The fields that all pods of the chart share. */}}
{{- define "thalweg.podFields" -}}
automountServiceAccountToken: false
enableServiceLinks: false
{{- $context := .Values.podSecurityContext }}
{{- if .Values.openShift }}
{{- $context = omit $context "runAsUser" "runAsGroup" "fsGroup" }}
{{- end }}
securityContext: {{- toYaml $context | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The fields that all containers of the chart share. */}}
{{- define "thalweg.containerFields" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
{{- with .Values.image.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext: {{- toYaml .Values.containerSecurityContext | nindent 2 }}
{{- end }}

{{- define "thalweg.tmpVolume" -}}
- name: tmp
  emptyDir: { {{- with .Values.tmpSizeLimit }}sizeLimit: {{ . }}{{ end -}} }
{{- end }}
