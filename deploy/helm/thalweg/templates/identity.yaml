{{- /*
The Secrets are hooks that are rendered only when they are missing. They are therefore no part of the release: an uninstall keeps
them, and a rollback does not bring back a replaced secret. upgrade-checks.yaml decides whether anything may be created.
*/}}
{{- define "thalweg.createdSecret" }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .name }}
  {{- include "thalweg.namespace" .root }}
  labels: {{- include "thalweg.labels" .root | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-1"
data:
  {{- range $key, $value := .data }}
  {{ $key }}: {{ b64enc $value }}
  {{- end }}
{{- end }}

{{- $name := include "thalweg.name" . }}
{{- $installed := include "thalweg.installed" . | fromJson }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-cluster
  {{- include "thalweg.namespace" $ }}
  labels: {{- include "thalweg.labels" . | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
data:
  THALWEG_CLUSTER_ID: {{ include "thalweg.chosenClusterId" . | default $installed.clusterId | default uuidv4 | quote }}

{{- if and (include "thalweg.connected" .) (include "thalweg.tlsSecret" .) }}
{{- if not (or .Values.adminSecretName (lookup "v1" "Secret" .Release.Namespace (print $name "-admin"))) }}
{{- include "thalweg.createdSecret" (dict "root" . "name" (print $name "-admin") "data" (dict "secret" (randAlphaNum 48))) }}
{{- end }}

{{- if include "thalweg.createsTls" . }}
{{- /* Nothing renews these certificates, and the CA's key is as easy to read as the brokers', so both last for 20 years. */}}
{{- $days := 7305 }}
{{- $ca := dict }}
{{- with (lookup "v1" "Secret" .Release.Namespace (print $name "-ca")).data }}
{{- $ca = buildCustomCert (get . "tls.crt") (get . "tls.key") }}
{{- else }}
{{- $ca = genCAWithKey "thalweg-ca" $days (genPrivateKey "ecdsa") }}
{{- include "thalweg.createdSecret" (dict "root" $ "name" (print $name "-ca") "data" (dict "tls.crt" $ca.Cert "tls.key" $ca.Key)) }}
{{- end }}

{{- /* A certificate only gains names, so that it also serves after a rollback. */}}
{{- $stored := lookup "v1" "Secret" .Release.Namespace (print $name "-tls") | dig "data" dict }}
{{- $covered := get $stored "names" | b64dec | splitList " " | compact }}
{{- $names := include "thalweg.dnsNames" . | fromJsonArray | concat $covered | uniq }}
{{- if or (ne (len $names) (len $covered)) (ne (get $stored "ca.crt") (b64enc $ca.Cert)) }}
{{- $issued := genSignedCertWithKey "thalweg-broker" list $names $days $ca (genPrivateKey "ecdsa") }}
{{- $data := dict "tls.crt" $issued.Cert "tls.key" $issued.Key "ca.crt" $ca.Cert "names" (join " " $names) }}
{{- include "thalweg.createdSecret" (dict "root" . "name" (print $name "-tls") "data" $data) }}
{{- end }}
{{- end }}
{{- end }}
