{{- $labels := include "thalweg.labels" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "thalweg.name" . }}
  {{- include "thalweg.namespace" $ }}
  labels: {{- nindent 4 $labels }}
spec:
  type: ClusterIP
  selector: {{- nindent 4 $labels }}
  ports:
    - {name: client, port: 7400, targetPort: client, appProtocol: tcp}
    {{- if .Values.kafka.enabled }}
    - {name: kafka, port: 9092, targetPort: kafka, appProtocol: tcp}
    {{- end }}
    {{- if .Values.kafka.external }}
    - {name: kafka-internal, port: 19092, targetPort: kafka-internal, appProtocol: tcp}
    {{- end }}
    {{- if .Values.schemaRegistry.enabled }}
    - {name: registry, port: 8081, targetPort: registry, appProtocol: tcp}
    {{- end }}
    {{- if .Values.rest.enabled }}
    - {name: rest, port: 8082, targetPort: rest, appProtocol: tcp}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "thalweg.name" . }}-headless
  {{- include "thalweg.namespace" $ }}
  labels: {{- nindent 4 $labels }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- nindent 4 $labels }}
  ports:
    - {name: client, port: 7400, targetPort: client, appProtocol: tcp}
    - {name: peer, port: 7401, targetPort: peer, appProtocol: tcp}
    - {name: raft, port: 7402, targetPort: raft, appProtocol: tcp}
    - {name: http, port: 7480, targetPort: http, appProtocol: http{{ if include "thalweg.https" . }}s{{ end }}}
    {{- if .Values.kafka.enabled }}
    - {name: kafka, port: 9092, targetPort: kafka, appProtocol: tcp}
    {{- end }}
    {{- if .Values.kafka.external }}
    - {name: kafka-internal, port: 19092, targetPort: kafka-internal, appProtocol: tcp}
    {{- end }}
