{{- include "thalweg.defaults" . }}
{{- $labels := include "thalweg.labels" . }}
{{- $protocol := include "thalweg.tlsSecret" . | empty | ternary "kubernetes.io/h2c" "tcp" }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "thalweg.name" . }}
  labels: {{- nindent 4 $labels }}
spec:
  type: ClusterIP
  selector: {{- nindent 4 $labels }}
  ports:
    - {name: client, port: 7400, targetPort: client, appProtocol: {{ $protocol }}}
    {{- if .Values.kafka.enabled }}
    - {name: kafka, port: 9092, targetPort: kafka, appProtocol: tcp}
    {{- end }}
    {{- if .Values.kafka.external }}
    - {name: kafka-internal, port: 19092, targetPort: kafka-internal, appProtocol: tcp}
    {{- end }}
    {{- if include "thalweg.schemaRegistry" . }}
    - {name: registry, port: 8081, targetPort: registry, appProtocol: tcp}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "thalweg.name" . }}-headless
  labels: {{- nindent 4 $labels }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- nindent 4 $labels }}
  ports:
    - {name: client, port: 7400, targetPort: client, appProtocol: {{ $protocol }}}
    - {name: peer, port: 7401, targetPort: peer, appProtocol: {{ $protocol }}}
    - {name: raft, port: 7402, targetPort: raft, appProtocol: {{ $protocol }}}
    - {name: http, port: 7480, targetPort: http, appProtocol: http}
    {{- if .Values.kafka.enabled }}
    - {name: kafka, port: 9092, targetPort: kafka, appProtocol: tcp}
    {{- end }}
    {{- if .Values.kafka.external }}
    - {name: kafka-internal, port: 19092, targetPort: kafka-internal, appProtocol: tcp}
    {{- end }}
