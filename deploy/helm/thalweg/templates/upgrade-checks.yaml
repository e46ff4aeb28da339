{{- /* Stops a change that would replace the identity of an existing cluster, or cut off its brokers or clients. Renders nothing. */}}
{{- $name := include "thalweg.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $createsTls := include "thalweg.createsTls" . }}
{{- $id := include "thalweg.chosenClusterId" . }}
{{- $autoPolicy := eq (toString .Values.networkPolicy.enabled) "auto" }}
{{- $askForId := "Set clusterId. A cluster that a chart up to 0.6.0 created without it has the ID 7e0d6a2c-58f1-4c7b-9a54-3f6f6f1c9b10." }}
{{- $askForPolicy := "Set networkPolicy.enabled to false, or label the namespaces of all clients with thalweg-client=true and set it to true." }}
{{- $installed := include "thalweg.installed" . | fromJson }}
{{- $problems := list }}

{{- if not (include "thalweg.connected" .) }}
{{- if $createsTls }}
{{- $problems = append $problems "Set certManager.enabled or tls.secretName. For a cluster that runs without TLS, set insecure=true." }}
{{- end }}
{{- if not $id }}
{{- $problems = append $problems $askForId }}
{{- end }}
{{- if $autoPolicy }}
{{- $problems = append $problems $askForPolicy }}
{{- end }}
{{- if $problems }}
{{- fail (print "Argo CD, `helm template` and `--dry-run=client` cannot see an existing cluster, so the chart creates no secrets or ID. See docs/operations/kubernetes.md#argo-cd-and-helm-template.\n- " (join "\n- " $problems)) }}
{{- end }}

{{- else if $installed.hasData }}
{{- if not (or $id $installed.clusterId) }}
{{- $problems = append $problems (print "The cluster ID of the existing volumes is not known. " $askForId) }}
{{- else if and $id $installed.clusterId (ne (lower $id) (lower $installed.clusterId)) }}
{{- $problems = append $problems (printf "The cluster ID cannot be changed. Set clusterId to %s, or remove it." $installed.clusterId) }}
{{- end }}

{{- $hadTls := hasKey $installed.env "THALWEG_TLS_CERTIFICATE" }}
{{- $tls := include "thalweg.tlsSecret" . }}
{{- $migrates := and (not $hadTls) (eq (get .Values.settings "tls.mode" | toString) "optional") }}
{{- $migration := "To secure it, see docs/operations/kubernetes.md#secure-a-running-cluster." }}
{{- if $migrates }}
{{- else if and $installed.set (not $hadTls) (or $createsTls (and $tls $installed.set.replicas)) }}
{{- $problems = append $problems (print "The cluster has no TLS and no authentication. To keep it open, set insecure=true. " $migration) }}
{{- else if and $createsTls (not (lookup "v1" "Secret" $namespace (print $name "-ca"))) }}
{{- $problems = append $problems (printf "The cluster has data, but no Secret %s-ca, and its clients would reject a new CA. Restore the Secret, or set tls.secretName. If the cluster had no TLS, set insecure=true." $name) }}
{{- else if and $tls $hadTls (not (lookup "v1" "Secret" $namespace (include "thalweg.adminSecret" .))) }}
{{- $problems = append $problems (printf "The Secret %s is missing. Create it with the admin secret under the key `secret`, or set adminSecretName." (include "thalweg.adminSecret" .)) }}
{{- end }}

{{- if and $autoPolicy $installed.set (not (lookup "networking.k8s.io/v1" "NetworkPolicy" $namespace $name)) }}
{{- $problems = append $problems (print "A new network policy would cut off clients. " $askForPolicy) }}
{{- end }}

{{- if and (eq .Values.antiAffinity "required") (not (.Values.affinity).podAntiAffinity) }}
{{- $nodes := list }}
{{- range until (int $installed.set.replicas) }}
{{- $nodes = append $nodes (lookup "v1" "Pod" $namespace (printf "%s-%d" $name (add1 .)) | dig "spec" "nodeName" "") | compact }}
{{- end }}
{{- if ne (len $nodes) (len (uniq $nodes)) }}
{{- $problems = append $problems "Brokers share a node, so a restarted pod might stay Pending. Move them to separate nodes, or set antiAffinity=preferred." }}
{{- end }}
{{- end }}

{{- if $problems }}
{{- fail (print "Nothing was changed.\n- " (join "\n- " $problems)) }}
{{- end }}
{{- end }}
