{{/* The broker's environment. A variable can refer only to the variables that precede it. */}}
{{- define "thalweg.environment" -}}
{{- $name := include "thalweg.name" . }}
{{- $voters := list }}
{{- range until (int .Values.voters) }}
{{- $voters = append $voters (printf "%d@$(SET_NAME)-%d.$(SERVICE_NAME):7401:7402" (add1 .) (add1 .)) }}
{{- end }}
{{- $settings := include "thalweg.impliedSettings" . | fromYaml }}
{{- range $key, $value := .Values.settings }}
{{- $_ := set $settings $key $value }}
{{- end -}}
- name: THALWEG_BROKER_ID
  valueFrom:
    fieldRef:
      fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
- name: POD_NAME
  valueFrom:
    fieldRef: {fieldPath: metadata.name}
- name: POD_NAMESPACE
  valueFrom:
    fieldRef: {fieldPath: metadata.namespace}
- name: SET_NAME
  value: {{ $name }}
- name: SERVICE_NAME
  value: {{ $name }}-headless
- name: THALWEG_LISTENER_CLIENT_ADVERTISED
  value: $(POD_NAME).$(SERVICE_NAME).$(POD_NAMESPACE).svc:7400
- name: THALWEG_BOOTSTRAP
  value: $(THALWEG_LISTENER_CLIENT_ADVERTISED)
- name: THALWEG_LISTENER_PEER_ADVERTISED
  value: $(POD_NAME).$(SERVICE_NAME):7401
- name: THALWEG_METADATA_VOTERS
  value: {{ join "," $voters }}
- name: THALWEG_JAVA_OPTS
  {{- /* Without a limit, the launcher would size the heap for the whole node. */}}
  {{- if or ((.Values.resources).limits).memory (regexMatch "-Xmx|-XX:MaxRAM" (.Values.javaOptions | default "")) }}
  value: {{ .Values.javaOptions | default "" | quote }}
  {{- else }}
  value: {{ print "-Xmx512m " (.Values.javaOptions | default "") | trim | quote }}
  {{- end }}
{{- $extraNames := list }}
{{- range .Values.extraEnv }}
{{- $extraNames = append $extraNames .name }}
{{- end }}
{{- if not (has "THALWEG_COMMAND_JAVA_OPTS" $extraNames) }}
- name: THALWEG_COMMAND_JAVA_OPTS
  value: {{ include "thalweg.commandJavaOptions" . | quote }}
{{- end }}
{{- if include "thalweg.tlsSecret" . }}
- name: THALWEG_CA_FILE
  value: /run/thalweg/tls/ca.crt
- name: THALWEG_TOKEN_FILE
  value: /run/thalweg/admin/secret
{{- end }}
{{- if ne .Values.external.type "none" }}
- name: EXTERNAL_DOMAIN
  value: {{ quote .Values.external.domain }}
{{- end }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- range $key, $value := $settings }}
- name: THALWEG_{{ $key | upper | replace "." "_" }}
  {{- /* toJson prevents a large number from being written as 5e+07. */}}
  value: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
{{- end }}
{{- end }}

{{/* The settings that are derived from other values. `settings` overrides them. */}}
{{- define "thalweg.impliedSettings" -}}
{{- if .Values.insecure }}
insecure: true
{{- end }}
{{- $grace := .Values.terminationGracePeriodSeconds | int }}
{{- if ne $grace 3600 }}
shutdown.timeout: {{ sub $grace 15 }}s
{{- end }}
{{- if .Values.rackFromZone }}
broker.rack.file: /run/thalweg/topology/zone
{{- end }}
{{- if .Values.monitoring.podMonitor }}
metrics.names: true
{{- end }}
{{- if include "thalweg.tlsSecret" . }}
tls.certificate: /run/thalweg/tls/tls.crt
tls.key: /run/thalweg/tls/tls.key
tls.ca: /run/thalweg/tls/ca.crt
admin.secret.file: /run/thalweg/admin/secret
{{- end }}
{{- if .Values.serviceAccounts.enabled }}
{{- with .Values.serviceAccounts.issuer }}
oidc.issuer: {{ quote . }}
{{- end }}
oidc.audience: {{ include "thalweg.name" . }}
oidc.keys: https://kubernetes.default.svc/openid/v1/jwks
oidc.keys.ca: /run/thalweg/api-server/ca.crt
oidc.keys.token.file: /run/thalweg/api-server/token
{{- with .Values.serviceAccounts.rolesClaim }}
oidc.roles.claim: {{ quote . }}
{{- end }}
{{- end }}
{{- if .Values.ciJobs.issuer }}
{{- range $value, $key := dict "issuer" "issuer" "audience" "audience" "userClaim" "user.claim" "rolesClaim" "roles.claim" }}
{{- with get $.Values.ciJobs $value }}
oidc.ci.{{ $key }}: {{ quote . }}
{{- end }}
{{- end }}
{{- with .Values.ciJobs.requiredClaims }}
oidc.ci.required.claims: {{ join "," . | quote }}
{{- end }}
{{- end }}
{{- if .Values.sso.issuer }}
{{- $keys := dict "issuer" "issuer" "clientId" "client.id" "cliClientId" "cli.client.id" "userClaim" "user.claim" "rolesClaim" "roles.claim" }}
{{- $keys = merge $keys (dict "cliClientSecret" "cli.client.secret" "cliRedirectPort" "cli.redirect.port" "trustEmail" "trust.email") }}
{{- range $value, $key := $keys }}
{{- with get $.Values.sso $value }}
sso.{{ $key }}: {{ quote . }}
{{- end }}
{{- end }}
{{- range $value, $key := dict "scopes" "scopes" "requiredClaims" "required.claims" "authorizationParameters" "authorization.parameters" }}
{{- with get $.Values.sso $value }}
sso.{{ $key }}: {{ join "," . | quote }}
{{- end }}
{{- end }}
{{- if .Values.sso.clientSecretName }}
sso.client.secret.file: /run/thalweg/sso/secret
{{- end }}
{{- if .Values.sso.caConfigMapName }}
sso.ca: /run/thalweg/sso-ca/ca.crt
{{- end }}
{{- with include "thalweg.consoleUrl" . }}
console.url: {{ quote . }}
{{- end }}
{{- end }}
{{- if ne .Values.external.type "none" }}
listener.external.bind: 0.0.0.0:7403
listener.external.advertised: broker-$(THALWEG_BROKER_ID).$(EXTERNAL_DOMAIN):{{ include "thalweg.externalPort" . }}
{{- end }}
{{- if .Values.kafka.enabled }}
listener.kafka.bind: 0.0.0.0:9092
{{- if .Values.kafka.external }}
{{- $host := eq .Values.external.type "tls-routes" | ternary "kafka" "broker" }}
listener.kafka.advertised: {{ $host }}-$(THALWEG_BROKER_ID).$(EXTERNAL_DOMAIN):{{ include "thalweg.externalKafkaPort" . }}
listener.kafka.internal.bind: 0.0.0.0:19092
listener.kafka.internal.advertised: $(POD_NAME).$(SERVICE_NAME).$(POD_NAMESPACE).svc:19092
{{- else }}
listener.kafka.advertised: $(POD_NAME).$(SERVICE_NAME).$(POD_NAMESPACE).svc:9092
{{- end }}
{{- end }}
{{- if .Values.schemaRegistry.enabled }}
listener.registry.bind: 0.0.0.0:8081
{{- end }}
{{- if .Values.rest.enabled }}
listener.rest.bind: 0.0.0.0:8082
{{- end }}
{{- if and .Values.console.service.enabled (not (include "thalweg.https" .)) }}
{{- $service := printf "%s-console" (include "thalweg.name" .) }}
{{- $qualified := printf "%s.%s" $service .Release.Namespace }}
console.hosts: {{ $service }},{{ $qualified }},{{ $qualified }}.svc,{{ $qualified }}.svc.cluster.local
{{- end }}
{{- end }}

{{/* Commands share the broker's system properties, such as a trust store, except those for JMX and the broker's log. */}}
{{- define "thalweg.commandJavaOptions" -}}
{{- range regexFindAll `\S+` (.Values.javaOptions | default "") -1 }}
{{- if and (hasPrefix "-D" .) (not (regexMatch `^-D(com\.sun\.management\.|logback\.configurationFile=)` .)) }}{{ . }} {{ end }}
{{- end }}
{{- .Values.commandJavaOptions }}
{{- end }}
