apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: thalweg
spec:
  replicas: 3
  # Pod ordinals start at 1 to match the broker IDs.
  ordinals:
    start: 1
  serviceName: thalweg-headless
  # Voters need each other to become ready, so they start together.
  podManagementPolicy: Parallel
  # Lets cached DNS entries for a replaced pod expire before a rollout stops the next pod.
  minReadySeconds: 30
  updateStrategy:
    type: RollingUpdate
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels: {}
  template:
    metadata:
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7480"
        prometheus.io/path: /metrics
        # Otherwise an emptyDir keeps the cluster autoscaler from removing the node.
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp,topology
    spec:
      serviceAccountName: thalweg
      automountServiceAccountToken: false
      enableServiceLinks: false
      # On SIGTERM, the broker waits until the others can do without it, and transfers leadership of its partitions.
      terminationGracePeriodSeconds: 3600
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: thalweg
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: thalweg
      containers:
        - name: broker
          image: thalweg
          # The default of Kubernetes, but Never for the default image name: see pull-policy.yaml.
          imagePullPolicy: ""
          # Makes `kubectl describe pod` show why the broker failed to start.
          terminationMessagePolicy: FallbackToLogsOnError
          # The entrypoint of the image is `thalweg`.
          args: ["server", "--config", "/etc/thalweg/thalweg.properties"]
          env:
            # Pod thalweg-N is broker N. This label requires Kubernetes 1.28.
            - name: THALWEG_BROKER_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # The names of this StatefulSet and its headless Service. Kustomize adds an overlay's prefix and suffix.
            - name: SET_NAME
              value: thalweg
            - name: SERVICE_NAME
              value: thalweg-headless
            # This name resolves in every namespace, with any cluster domain.
            - name: THALWEG_LISTENER_CLIENT_ADVERTISED
              value: $(POD_NAME).$(SERVICE_NAME).$(POD_NAMESPACE).svc:7400
            # The bootstrap address for `kubectl exec … thalweg`.
            - name: THALWEG_BOOTSTRAP
              value: $(THALWEG_LISTENER_CLIENT_ADVERTISED)
            - name: THALWEG_LISTENER_PEER_ADVERTISED
              value: $(POD_NAME).$(SERVICE_NAME):7401
            # The first three pods are the voters. The list does not depend on `replicas`, so scaling restarts no broker.
            - name: THALWEG_METADATA_VOTERS
              value: 1@$(SET_NAME)-1.$(SERVICE_NAME):7401:7402,2@$(SET_NAME)-2.$(SERVICE_NAME):7401:7402,3@$(SET_NAME)-3.$(SERVICE_NAME):7401:7402
            # The heap follows the memory limit. If you remove the limit, set -Xmx here.
            - name: THALWEG_JAVA_OPTS
              value: ""
            # `kubectl exec … thalweg` starts a second JVM, which shares the container's memory limit with the broker.
            - name: THALWEG_COMMAND_JAVA_OPTS
              value: -Xmx192m -XX:MaxDirectMemorySize=128m
            # Authenticates `kubectl exec … thalweg` as the user admin.
            - name: THALWEG_CA_FILE
              value: /run/thalweg/tls/ca.crt
            - name: THALWEG_TOKEN_FILE
              value: /run/thalweg/admin/secret
            # With these settings, a new cluster enforces ACLs from its first start.
            - name: THALWEG_ADMIN_SECRET_FILE
              value: /run/thalweg/admin/secret
            - name: THALWEG_TLS_CA
              value: /run/thalweg/tls/ca.crt
            - name: THALWEG_TLS_CERTIFICATE
              value: /run/thalweg/tls/tls.crt
            - name: THALWEG_TLS_KEY
              value: /run/thalweg/tls/tls.key
          # Provides THALWEG_CLUSTER_ID, unless an overlay sets that variable. Without it, the broker does not start.
          envFrom:
            - configMapRef:
                name: thalweg-cluster
                optional: true
          ports:
            - name: client
              containerPort: 7400
            - name: peer
              containerPort: 7401
            - name: raft
              containerPort: 7402
            - name: http
              containerPort: 7480
          # Keeps the ports open until the nodes have removed the pod from the Services.
          lifecycle:
            preStop:
              exec:
                command: [sleep, "5"]
          startupProbe:
            httpGet:
              path: /health/live
              port: http
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 120
            terminationGracePeriodSeconds: 300
          readinessProbe:
            httpGet:
              path: /health/ready
              port: http
            # Spaces out evictions, because a disruption budget ignores minReadySeconds.
            initialDelaySeconds: 30
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          livenessProbe:
            httpGet:
              path: /health/live
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            # A broker that hangs must not get the pod's grace period.
            terminationGracePeriodSeconds: 300
          resources:
            requests:
              cpu: 500m
              memory: 1536Mi
            limits:
              memory: 1536Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: data
              mountPath: /var/lib/thalweg
            - name: config
              mountPath: /etc/thalweg
              readOnly: true
            # RocksDB and the compression libraries extract their native libraries here.
            - name: tmp
              mountPath: /tmp
            # Whole directories, because the kubelet never updates a file that is mounted with subPath.
            - name: tls
              mountPath: /run/thalweg/tls
              readOnly: true
            - name: admin
              mountPath: /run/thalweg/admin
              readOnly: true
      volumes:
        - name: config
          configMap:
            name: thalweg-config
        - name: tmp
          emptyDir:
            sizeLimit: 512Mi
        # Mode 288 is octal 0440. The files are owned by root and the pod's fsGroup.
        - name: tls
          secret:
            secretName: thalweg-tls
            defaultMode: 288
        - name: admin
          secret:
            secretName: thalweg-admin
            defaultMode: 288
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 20Gi
