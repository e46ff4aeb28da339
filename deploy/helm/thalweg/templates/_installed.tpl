{{/* Not empty if `lookup` reaches Kubernetes. An empty list is still an object, even in a namespace that does not exist. */}}
{{- define "thalweg.connected" -}}
{{ if lookup "v1" "ServiceAccount" .Release.Namespace "" }}true{{ end }}
{{- end }}

{{/*
What Kubernetes has of this cluster, as a JSON object:
  set        the spec of the StatefulSet; empty if there is none
  env        the literal variables of its broker
  hasData    whether the StatefulSet or the claim of one of the first five brokers exists
  clusterId  empty if it is not known
*/}}
{{- define "thalweg.installed" -}}
{{- $name := include "thalweg.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $set := lookup "apps/v1" "StatefulSet" $namespace $name | dig "spec" dict }}
{{- $pod := dig "template" "spec" dict $set }}
{{- $env := dict }}
{{- range $container := $pod.containers }}
{{- range eq $container.name "broker" | ternary $container.env list }}
{{- $_ := set $env .name (.value | default "") }}
{{- end }}
{{- end }}
{{- /* As in the broker, a variable overrides envFrom, which overrides the configuration file. */}}
{{- $id := $env.THALWEG_CLUSTER_ID | default (lookup "v1" "ConfigMap" $namespace (print $name "-cluster") | dig "data" "THALWEG_CLUSTER_ID" "") }}
{{- range $pod.volumes }}
{{- if and (not $id) (eq .name "config") }}
{{- $file := lookup "v1" "ConfigMap" $namespace .configMap.name | dig "data" "thalweg.properties" "" }}
{{- $id = regexFind `(?m)^cluster\.id = \S+` $file | trimPrefix "cluster.id = " }}
{{- end }}
{{- end }}
{{- $hasData := not (empty $set) }}
{{- range until 5 }}
{{- $hasData = or $hasData (lookup "v1" "PersistentVolumeClaim" $namespace (printf "data-%s-%d" $name (add1 .)) | empty | not) }}
{{- end }}
{{- dict "set" $set "env" $env "hasData" $hasData "clusterId" $id | toJson }}
{{- end }}

{{- define "thalweg.chosenClusterId" -}}
{{ get .Values.settings "cluster.id" | default .Values.clusterId }}
{{- end }}
