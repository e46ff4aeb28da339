{{- /* The comments in deploy/kubernetes explain these fields. */}}
{{- $name := include "thalweg.name" . }}
{{- $labels := include "thalweg.labels" . }}
{{- $tlsSecret := include "thalweg.tlsSecret" . }}
{{- $scheme := include "thalweg.https" . | empty | ternary "" ", scheme: HTTPS" }}
{{- $affinity := .Values.affinity | default dict }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  {{- include "thalweg.namespace" $ }}
  labels: {{- nindent 4 $labels }}
spec:
  replicas: {{ .Values.replicas }}
  ordinals: {start: 1}
  serviceName: {{ $name }}-headless
  podManagementPolicy: Parallel
  minReadySeconds: {{ int .Values.minReadySeconds }}
  updateStrategy: {type: RollingUpdate}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels: {{- nindent 6 $labels }}
  template:
    metadata:
      labels: {{- merge (fromYaml $labels) .Values.podLabels | toYaml | nindent 8 }}
      {{- $scrape := dict "prometheus.io/scrape" "true" "prometheus.io/port" "7480" "prometheus.io/path" "/metrics" }}
      {{- $evict := dict "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes" "tmp,topology" }}
      annotations: {{- mergeOverwrite $scrape $evict .Values.podAnnotations | toYaml | nindent 8 }}
    spec:
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds | int }}
      {{- include "thalweg.podFields" . | nindent 6 }}
      {{- range $field, $value := pick .Values "nodeSelector" "tolerations" "priorityClassName" }}
      {{- if $value }}
      {{ $field }}: {{ toJson $value }}
      {{- end }}
      {{- end }}
      affinity:
        {{- range $kind, $rules := $affinity }}
        {{- if $rules }}
        {{ $kind }}: {{ toJson $rules }}
        {{- end }}
        {{- end }}
        {{- if not $affinity.podAntiAffinity }}
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- nindent 18 $labels }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- nindent 20 $labels }}
          {{- end }}
        {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: {{ eq .Values.zoneSpread "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
          {{- with .Values.zoneSpreadOptions }}
          {{- toYaml . | nindent 10 }}
          {{- end }}
          labelSelector:
            matchLabels: {{- nindent 14 $labels }}
      {{- if or .Values.zoneLookup .Values.initContainers }}
      initContainers:
        {{- if .Values.zoneLookup }}
        - name: zone
          {{- include "thalweg.containerFields" . | nindent 10 }}
          args: [node-zone, $(NODE_NAME), /run/thalweg/topology/zone, "--api-server=https://kubernetes.default.svc", --account=/run/account]
          env:
            - name: NODE_NAME
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
          resources:
            requests: {cpu: 100m, memory: 384Mi}
            limits: {memory: 384Mi}
          volumeMounts:
            - {name: topology, mountPath: /run/thalweg/topology}
            - {name: account, mountPath: /run/account, readOnly: true}
            - {name: tmp, mountPath: /tmp}
        {{- end }}
        {{- with .Values.initContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
      containers:
        - name: broker
          {{- include "thalweg.containerFields" . | nindent 10 }}
          args: [server, --config, /etc/thalweg/thalweg.properties]
          env: {{- include "thalweg.environment" . | nindent 12 }}
          envFrom:
            - configMapRef: {name: {{ $name }}-cluster, optional: true}
          {{- with .Values.tiering.secretName }}
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          ports:
            - {name: client, containerPort: 7400}
            - {name: peer, containerPort: 7401}
            - {name: raft, containerPort: 7402}
            - {name: http, containerPort: 7480}
            {{- if .Values.kafka.enabled }}
            - {name: kafka, containerPort: 9092}
            {{- end }}
            {{- if ne .Values.external.type "none" }}
            - {name: external, containerPort: 7403}
            {{- end }}
            {{- if .Values.kafka.external }}
            - {name: kafka-internal, containerPort: 19092}
            {{- end }}
            {{- if .Values.schemaRegistry.enabled }}
            - {name: registry, containerPort: 8081}
            {{- end }}
            {{- if .Values.rest.enabled }}
            - {name: rest, containerPort: 8082}
            {{- end }}
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          startupProbe:
            httpGet: {path: /health/live, port: http{{ $scheme }}}
            terminationGracePeriodSeconds: 300
            {{- toYaml .Values.probes.startup | nindent 12 }}
          readinessProbe:
            httpGet: {path: /health/ready, port: http{{ $scheme }}}
            {{- if not (hasKey .Values.probes.readiness "initialDelaySeconds") }}
            initialDelaySeconds: {{ eq (int .Values.voters) 1 | ternary 0 (int .Values.minReadySeconds) }}
            {{- end }}
            {{- toYaml .Values.probes.readiness | nindent 12 }}
          livenessProbe:
            httpGet: {path: /health/live, port: http{{ $scheme }}}
            terminationGracePeriodSeconds: 300
            {{- toYaml .Values.probes.liveness | nindent 12 }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/thalweg}
            - {name: config, mountPath: /etc/thalweg, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- if $tlsSecret }}
            - {name: tls, mountPath: /run/thalweg/tls, readOnly: true}
            - {name: admin, mountPath: /run/thalweg/admin, readOnly: true}
            {{- end }}
            {{- if .Values.serviceAccounts.enabled }}
            - {name: api-server, mountPath: /run/thalweg/api-server, readOnly: true}
            {{- end }}
            {{- if .Values.sso.clientSecretName }}
            - {name: sso, mountPath: /run/thalweg/sso, readOnly: true}
            {{- end }}
            {{- if .Values.sso.caConfigMapName }}
            - {name: sso-ca, mountPath: /run/thalweg/sso-ca, readOnly: true}
            {{- end }}
            {{- if .Values.rackFromZone }}
            - {name: topology, mountPath: /run/thalweg/topology, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        {{- with .Values.sidecars }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        - name: config
          configMap:
            name: {{ include "thalweg.configMap" . }}
        {{- include "thalweg.tmpVolume" . | nindent 8 }}
        {{- if $tlsSecret }}
        - name: tls
          secret: {secretName: {{ quote $tlsSecret }}, defaultMode: 288}
        - name: admin
          secret: {secretName: {{ include "thalweg.adminSecret" . | quote }}, defaultMode: 288}
        {{- end }}
        {{- if .Values.serviceAccounts.enabled }}
        - name: api-server
          projected:
            defaultMode: 288
            sources:
              - serviceAccountToken: {path: token, expirationSeconds: 3600}
              - configMap:
                  name: kube-root-ca.crt
                  items: [{key: ca.crt, path: ca.crt}]
        {{- end }}
        {{- with .Values.sso.clientSecretName }}
        - name: sso
          secret: {secretName: {{ quote . }}, defaultMode: 288}
        {{- end }}
        {{- with .Values.sso.caConfigMapName }}
        - name: sso-ca
          configMap: {name: {{ quote . }}}
        {{- end }}
        {{- if .Values.zoneLookup }}
        - name: topology
          emptyDir: {}
        - name: account
          projected:
            sources:
              - serviceAccountToken: {path: token, expirationSeconds: 600}
              - configMap: {name: kube-root-ca.crt}
        {{- else if .Values.rackFromZone }}
        - name: topology
          downwardAPI:
            items:
              - path: zone
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        {{- /* These labels match the output of kustomize, and cannot be changed. Kubernetes overrides them with the selector's labels. */}}
        labels: {app.kubernetes.io/name: thalweg, app.kubernetes.io/part-of: thalweg}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
