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
            # The broker refuses to start if this file is empty, whereas an empty variable would silently mean no rack.
            - name: THALWEG_BROKER_RACK_FILE
              value: /run/thalweg/topology/zone
          volumeMounts:
            - name: topology
              mountPath: /run/thalweg/topology
              readOnly: true
      volumes:
        - name: topology
          downwardAPI:
            items:
              - path: zone
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
