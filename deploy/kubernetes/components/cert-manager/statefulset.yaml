apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: thalweg
spec:
  template:
    spec:
      containers:
        - name: broker
          env:
            - name: THALWEG_TLS_CERTIFICATE
              value: /run/thalweg/tls/tls.crt
            - name: THALWEG_TLS_KEY
              value: /run/thalweg/tls/tls.key
            - name: THALWEG_TLS_CA
              value: /run/thalweg/tls/ca.crt
            - name: THALWEG_ADMIN_SECRET_FILE
              value: /run/thalweg/admin/secret
            # Authenticates `kubectl exec … thalweg` as the user admin.
            - name: THALWEG_CA_FILE
              value: /run/thalweg/tls/ca.crt
            - name: THALWEG_TOKEN_FILE
              value: /run/thalweg/admin/secret
          # Mounts whole directories, because the kubelet never updates a file that is mounted with subPath.
          volumeMounts:
            - name: tls
              mountPath: /run/thalweg/tls
              readOnly: true
            - name: admin
              mountPath: /run/thalweg/admin
              readOnly: true
      # Mode 288 is octal 0440. The files are owned by root and the pod's fsGroup.
      volumes:
        - name: tls
          secret:
            secretName: thalweg-tls
            defaultMode: 288
        - name: admin
          secret:
            secretName: thalweg-admin
            defaultMode: 288
