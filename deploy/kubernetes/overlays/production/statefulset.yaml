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
            - name: THALWEG_JAVA_OPTS
              value: -Xmx2g -XX:MaxDirectMemorySize=512m
            - name: THALWEG_LOG_FORMAT
              value: json
          # Half of the memory is for the page cache. There is no CPU limit, because throttling delays all partitions of a broker.
          resources:
            requests:
              cpu: "2"
              memory: 6Gi
            limits:
              memory: 6Gi
