{{/* The name of the Secret with the brokers' certificate. Empty if TLS is disabled. */}}
{{- define "thalweg.tlsSecret" -}}
{{ .Values.certManager.enabled | ternary (printf "%s-tls" (include "thalweg.name" .)) .Values.tls.secretName }}
{{- end }}

{{- define "thalweg.adminSecret" -}}
{{ .Values.adminSecretName | default (printf "%s-admin" (include "thalweg.name" .)) }}
{{- end }}

{{/* Not empty if the HTTP port uses TLS. */}}
{{- define "thalweg.https" -}}
{{ if eq (get .Values.settings "http.tls" | toString) "true" }}true{{ end }}
{{- end }}

{{/* Empty if the console has no single sign-on. */}}
{{- define "thalweg.consoleUrl" -}}
{{ .Values.sso.consoleUrl | default (.Values.console.ingress.enabled | ternary (print "https://" .Values.console.ingress.host) "") }}
{{- end }}

{{- define "thalweg.externalPort" -}}
{{ eq .Values.external.type "tls-routes" | ternary .Values.external.gateway.port 7400 }}
{{- end }}

{{- define "thalweg.externalKafkaPort" -}}
{{ eq .Values.external.type "tls-routes" | ternary .Values.external.gateway.port 9092 }}
{{- end }}
