{{- /* The rules that values.schema.json cannot express. Renders nothing. */}}
{{- $tls := include "thalweg.tlsSecret" . }}
{{- $enableTls := "remove insecure, or set certManager.enabled or tls.secretName." }}
{{- if lt 52 (len (include "thalweg.name" .)) }}
{{- fail "The release name is too long. Including -thalweg, it may have at most 52 characters, or Kubernetes cannot create the pods." }}
{{- end }}
{{- if and (int .Values.replicas) (lt (int .Values.replicas) (int .Values.voters)) }}
{{- fail "replicas is less than voters. For a new cluster with one broker, also set voters to 1." }}
{{- end }}
{{- if gt (int .Values.podDisruptionBudget.maxUnavailable) (max 1 (div .Values.voters 2)) }}
{{- fail "podDisruptionBudget.maxUnavailable would let evictions break the metadata quorum: set it to 1." }}
{{- end }}
{{- if and (eq .Values.image.repository "thalweg/thalweg") (eq (.Values.image.pullPolicy | default "") "Always") }}
{{- fail "image.pullPolicy would pull thalweg/thalweg from a public registry, where the project does not own that name: set image.repository to a name that includes your registry." }}
{{- end }}
{{- if and .Values.zoneLookup (not .Values.rackFromZone) }}
{{- fail "zoneLookup has no effect on its own: set rackFromZone." }}
{{- end }}
{{- if and (.Values.zoneSpreadOptions).minDomains (ne .Values.zoneSpread "required") }}
{{- fail "zoneSpreadOptions.minDomains has no effect on its own: set zoneSpread to required." }}
{{- end }}
{{- if and .Release.IsInstall (int .Values.replicas) .Values.rackFromZone (not .Values.zoneLookup) (semverCompare "<1.35.0-0" .Capabilities.KubeVersion.Version) }}
{{- /* Every namespace has this ConfigMap. `helm template` finds none, and cannot tell a new cluster from one that works. */}}
{{- if lookup "v1" "ConfigMap" .Release.Namespace "kube-root-ca.crt" }}
{{- fail "Before Kubernetes 1.35, pods lack the zone label that rackFromZone needs: set zoneLookup. If a webhook or a feature gate adds the label, install with replicas=0, and then upgrade." }}
{{- end }}
{{- end }}

{{- $insecure := or .Values.insecure (eq (get .Values.settings "insecure" | toString) "true") }}
{{- if and (has (get .Values.settings "tls.mode") (list "optional" "preferred")) (not $insecure) }}
{{- fail "Until tls.mode is required, the brokers accept plaintext: add `insecure: true` to settings." }}
{{- end }}
{{- if and .Values.certManager.enabled .Values.tls.secretName }}
{{- fail "certManager.enabled and tls.secretName both provide the certificate: set only one of them." }}
{{- end }}
{{- with .Values.certManager.issuerRef }}
{{- $_ := required "certManager.issuerRef.name is required." .name }}
{{- if not $.Values.certManager.enabled }}
{{- fail "certManager.issuerRef has no effect on its own: set certManager.enabled." }}
{{- end }}
{{- end }}
{{- if and .Values.certManager.extraDnsNames (not .Values.certManager.enabled) }}
{{- fail "certManager.extraDnsNames has no effect on its own: set certManager.enabled." }}
{{- end }}
{{- if and .Values.adminSecretName (not $tls) }}
{{- fail (print "adminSecretName requires TLS: " $enableTls) }}
{{- end }}
{{- if and .Values.serviceAccounts.enabled (not $tls) }}
{{- fail (print "serviceAccounts requires TLS: " $enableTls) }}
{{- end }}
{{- if and .Values.serviceAccounts.rolesClaim (not .Values.serviceAccounts.enabled) }}
{{- fail "serviceAccounts.rolesClaim has no effect on its own: set serviceAccounts.enabled." }}
{{- end }}

{{- $ciJobs := .Values.ciJobs }}
{{- if $ciJobs.issuer }}
{{- if not $tls }}
{{- fail (print "ciJobs requires TLS: " $enableTls) }}
{{- end }}
{{- $_ := required "ciJobs.audience is required." $ciJobs.audience }}
{{- else if values $ciJobs | compact }}
{{- fail "The other values of ciJobs have no effect on their own: set ciJobs.issuer." }}
{{- end }}

{{- $sso := .Values.sso }}
{{- if $sso.issuer }}
{{- if not $tls }}
{{- fail (print "sso requires TLS: " $enableTls) }}
{{- end }}
{{- $_ := required "sso.clientId is required." $sso.clientId }}
{{- if and $sso.clientSecretName (not (include "thalweg.consoleUrl" .)) (not (hasKey .Values.settings "console.url")) }}
{{- fail "Only the console uses sso.clientSecretName: set sso.consoleUrl or console.ingress." }}
{{- end }}
{{- if and $sso.cliClientSecret (has ($sso.cliClientId | default "") (list "" $sso.clientId)) }}
{{- fail "sso.cliClientSecret is published, so it needs a separate client: set sso.cliClientId." }}
{{- end }}
{{- if and $sso.scopes (not (has "openid" $sso.scopes)) }}
{{- fail "sso.scopes must include openid." }}
{{- end }}
{{- else if values $sso | compact }}
{{- fail "The other values of sso have no effect on their own: set sso.issuer." }}
{{- end }}

{{- if ne .Values.external.type "none" }}
{{- if not $tls }}
{{- fail (print "external would expose an unsecured cluster: " $enableTls) }}
{{- end }}
{{- $_ := required "external.domain is needed, because clients connect to broker-N.DOMAIN." .Values.external.domain }}
{{- end }}
{{- if and .Values.kafka.external (or (not .Values.kafka.enabled) (eq .Values.external.type "none")) }}
{{- fail "kafka.external has no effect on its own: set kafka.enabled and external.type." }}
{{- end }}

{{- $ingress := .Values.console.ingress }}
{{- $service := .Values.console.service }}
{{- if and (not $tls) (or $ingress.enabled (and $service.enabled (ne $service.type "ClusterIP"))) }}
{{- fail (print "The console would expose the records of an unsecured cluster: " $enableTls) }}
{{- end }}
{{- if and $tls (or $ingress.enabled $service.enabled) (not (include "thalweg.https" .)) }}
{{- fail "Logging in to the console from another machine requires HTTPS: add `http.tls: true` to settings." }}
{{- end }}
{{- if $ingress.enabled }}
{{- $_ := required "console.ingress.host is required." $ingress.host }}
{{- if and .Values.networkPolicy.enabled (not .Values.networkPolicy.consoleNamespaces) }}
{{- fail "The network policy would block the ingress controller: add its namespace to networkPolicy.consoleNamespaces." }}
{{- end }}
{{- end }}

{{- with .Values.tiering }}
{{- if and (or .endpoint .region) (not .s3Url) }}
{{- fail "tiering.endpoint and tiering.region have no effect on their own: set tiering.s3Url." }}
{{- end }}
{{- if and (or .continuousBackup .move .envPrefix) (not .s3Url) }}
{{- fail "tiering.continuousBackup, tiering.move and tiering.envPrefix need a bucket: set tiering.s3Url." }}
{{- end }}
{{- end }}

{{- if .Values.backup.enabled }}
{{- if eq (empty .Values.backup.claimName) (empty .Values.backup.s3Url) }}
{{- fail "backup requires exactly one store: set backup.claimName or backup.s3Url." }}
{{- end }}
{{- if lt 45 (len (include "thalweg.name" .)) }}
{{- fail "The release name is too long for the backup CronJob. Including -thalweg, it may have at most 45 characters." }}
{{- end }}
{{- end }}

{{- $own := list "broker.id" "data.dir" "metadata.voters" "http.bind" "listener.raft.bind" "listener.external.bind" }}
{{- if .Values.kafka.enabled }}
{{- $own = append $own "listener.kafka.bind" }}
{{- end }}
{{- if .Values.kafka.external }}
{{- $own = append $own "listener.kafka.internal.bind" }}
{{- if get .Values.settings "listener.kafka.security.protocol" | toString | upper | contains "PLAINTEXT" }}
{{- fail "kafka.external would expose listener.kafka without TLS. For clients inside Kubernetes, set listener.kafka.internal.security.protocol instead." }}
{{- end }}
{{- end }}
{{- if .Values.schemaRegistry.enabled }}
{{- $own = append $own "listener.registry.bind" }}
{{- end }}
{{- if .Values.rest.enabled }}
{{- $own = append $own "listener.rest.bind" }}
{{- end }}
{{- range concat $own (list "listener.client.bind" "listener.client.advertised" "listener.peer.bind" "listener.peer.advertised") }}
{{- if hasKey $.Values.settings . }}
{{- fail (printf "The chart sets %s to match its pods and Services: remove it from settings." .) }}
{{- end }}
{{- end }}
