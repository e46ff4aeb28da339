{{/* Not empty if the chart itself creates the CA and the brokers' certificate. */}}
{{- define "thalweg.createsTls" -}}
{{- $own := hasKey .Values.settings "tls.certificate" }}
{{- range .Values.extraEnv }}
{{- $own = or $own (eq .name "THALWEG_TLS_CERTIFICATE") }}
{{- end }}
{{- if not (or .Values.insecure .Values.certManager.enabled .Values.tls.secretName $own) }}true{{ end }}
{{- end }}

{{/* The name of the Secret with the brokers' certificate. Empty if the chart does not enable TLS. */}}
{{- define "thalweg.tlsSecret" -}}
{{ if or .Values.certManager.enabled (include "thalweg.createsTls" .) }}{{ include "thalweg.name" . }}-tls{{ else }}{{ .Values.tls.secretName }}{{ end }}
{{- end }}

{{/* The names of the brokers' certificate, as a JSON array. */}}
{{- define "thalweg.dnsNames" -}}
{{- $name := include "thalweg.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $names := list (printf "*.%s-headless" $name) (printf "*.%s-headless.%s.svc" $name $namespace) }}
{{- $suffixes := list "" (print "." $namespace) (print "." $namespace ".svc") (print "." $namespace ".svc.cluster.local") }}
{{- range $suffixes }}
{{- $names = append $names (print $name .) }}
{{- end }}
{{- if ne .Values.external.type "none" }}
{{- $names = append $names (print "*." .Values.external.domain) }}
{{- end }}
{{- if or .Values.console.service.enabled .Values.console.ingress.enabled }}
{{- range $suffixes }}
{{- $names = append $names (print $name "-console" .) }}
{{- end }}
{{- end }}
{{- concat $names (.Values.certManager.extraDnsNames | default list) | toJson }}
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
