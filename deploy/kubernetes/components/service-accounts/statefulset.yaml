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
            # The default issuer of kubeadm. With an empty value, a broker uses the issuer of its own token.
            - name: THALWEG_OIDC_ISSUER
              value: https://kubernetes.default.svc.cluster.local
            # The name of the StatefulSet; kustomize adds an overlay's prefix and suffix.
            - name: THALWEG_OIDC_AUDIENCE
              value: thalweg
            - name: THALWEG_OIDC_KEYS
              value: https://kubernetes.default.svc/openid/v1/jwks
            - name: THALWEG_OIDC_KEYS_CA
              value: /run/thalweg/api-server/ca.crt
            - name: THALWEG_OIDC_KEYS_TOKEN_FILE
              value: /run/thalweg/api-server/token
          volumeMounts:
            - name: api-server
              mountPath: /run/thalweg/api-server
              readOnly: true
      volumes:
        # Every service account may read the API server's public keys, so the brokers need no role.
        - name: api-server
          projected:
            defaultMode: 288
            sources:
              - serviceAccountToken:
                  path: token
                  expirationSeconds: 3600
              - configMap:
                  name: kube-root-ca.crt
                  items:
                    - {key: ca.crt, path: ca.crt}
