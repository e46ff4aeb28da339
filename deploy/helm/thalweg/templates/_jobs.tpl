{{/* The labels of a job's objects. The name differs from the brokers', so that no Service or budget selects the pods. */}}
{{- define "thalweg.jobLabels" -}}
app.kubernetes.io/name: thalweg-{{ .job }}
app.kubernetes.io/part-of: {{ include "thalweg.name" .root }}
{{- end }}

{{/* The label thalweg-client admits the pod through the network policy. */}}
{{- define "thalweg.jobPodLabels" -}}
{{ merge (include "thalweg.jobLabels" . | fromYaml) (dict "thalweg-client" "true") .root.Values.jobs.podLabels | toYaml }}
{{- end }}

{{/*
The spec of a pod that runs a script as the user admin. Takes a dictionary with these keys:
  root     the chart's context
  job      the name of the container
  script   the shell script, which receives `extraArgs` as its arguments
  options  extraArgs, extraEnv, extraEnvFrom, extraVolumeMounts, extraVolumes and resources; each is optional
  volume   optionally, a volume source to mount at /JOB
  port     for a pod that keeps running, the port of its metrics
*/}}
{{- define "thalweg.jobPodSpec" -}}
{{- $values := .root.Values }}
{{- $tlsSecret := include "thalweg.tlsSecret" .root -}}
restartPolicy: {{ empty .port | ternary "Never" "Always" }}
{{ include "thalweg.podFields" .root }}
{{- range $field, $value := pick $values.jobs "nodeSelector" "tolerations" }}
{{- if $value }}
{{ $field }}: {{ toJson $value }}
{{- end }}
{{- end }}
containers:
  - name: {{ .job }}
    {{- include "thalweg.containerFields" .root | nindent 4 }}
    command:
      - bash
      - -euc
      - | {{- nindent 8 .script }}
      - {{ .job }}
    {{- with .options.extraArgs }}
    args: {{ toJson . }}
    {{- end }}
    env:
      - name: THALWEG_BOOTSTRAP
        value: {{ include "thalweg.name" .root }}.{{ .root.Release.Namespace }}.svc:7400
      - name: THALWEG_COMMAND_JAVA_OPTS
        value: {{ quote $values.jobs.javaOptions }}
      {{- if $tlsSecret }}
      - {name: THALWEG_CA_FILE, value: /run/thalweg/tls/ca.crt}
      - {name: THALWEG_TOKEN_FILE, value: /run/thalweg/admin/secret}
      {{- end }}
      {{- with .options.extraEnv }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
    {{- with .options.extraEnvFrom }}
    envFrom: {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- with .port }}
    ports: [{name: metrics, containerPort: {{ . }}}]
    livenessProbe:
      httpGet: {path: /health/live, port: metrics}
      timeoutSeconds: 5
      failureThreshold: 12
    {{- end }}
    resources: {{- .options.resources | default $values.jobs.resources | toYaml | nindent 6 }}
    volumeMounts:
      - {name: tmp, mountPath: /tmp}
      {{- if .volume }}
      - {name: {{ .job }}, mountPath: /{{ .job }}}
      {{- end }}
      {{- if $tlsSecret }}
      - {name: tls, mountPath: /run/thalweg/tls, readOnly: true}
      - {name: admin, mountPath: /run/thalweg/admin, readOnly: true}
      {{- end }}
      {{- with .options.extraVolumeMounts }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
volumes:
  {{- include "thalweg.tmpVolume" .root | nindent 2 }}
  {{- with .volume }}
  - name: {{ $.job }}
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- if $tlsSecret }}
  {{- /* Only the CA certificate. The private key would let the pod act as a broker. */}}
  - name: tls
    secret:
      secretName: {{ quote $tlsSecret }}
      items: [{key: ca.crt, path: ca.crt}]
  - name: admin
    secret: {secretName: {{ include "thalweg.adminSecret" .root | quote }}, defaultMode: 288}
  {{- end }}
  {{- with .options.extraVolumes }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{/* A script that waits until all brokers are active. The deadline of the pod ends the wait. */}}
{{- define "thalweg.awaitBrokers" -}}
active='"activeBrokers":([0-9]+)'
until [[ $(thalweg cluster health --output json) =~ $active ]] && [ "${BASH_REMATCH[1]}" -ge {{ int .Values.replicas }} ]; do
  echo "Waiting for {{ int .Values.replicas }} active brokers."
  sleep 5
done
{{- end }}
