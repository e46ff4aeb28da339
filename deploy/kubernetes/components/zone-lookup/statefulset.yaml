apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: thalweg
spec:
  template:
    spec:
      initContainers:
        - name: zone
          image: thalweg
          imagePullPolicy: ""
          args: [node-zone, $(NODE_NAME), /run/thalweg/topology/zone, "--api-server=https://kubernetes.default.svc", --account=/run/account]
          terminationMessagePolicy: FallbackToLogsOnError
          env:
            - name: NODE_NAME
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
          resources:
            requests: {cpu: 100m, memory: 384Mi}
            limits: {memory: 384Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: topology, mountPath: /run/thalweg/topology}
            - {name: account, mountPath: /run/account, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: topology
          downwardAPI: null
          emptyDir: {}
        - name: account
          projected:
            sources:
              - serviceAccountToken: {path: token, expirationSeconds: 600}
              - configMap: {name: kube-root-ca.crt}
