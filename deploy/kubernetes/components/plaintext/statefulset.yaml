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
            - {name: THALWEG_CA_FILE, $patch: delete}
            - {name: THALWEG_TOKEN_FILE, $patch: delete}
            - {name: THALWEG_ADMIN_SECRET_FILE, $patch: delete}
            - {name: THALWEG_TLS_CA, $patch: delete}
            - {name: THALWEG_TLS_CERTIFICATE, $patch: delete}
            - {name: THALWEG_TLS_KEY, $patch: delete}
          volumeMounts:
            - {mountPath: /run/thalweg/tls, $patch: delete}
            - {mountPath: /run/thalweg/admin, $patch: delete}
      volumes:
        - {name: tls, $patch: delete}
        - {name: admin, $patch: delete}
