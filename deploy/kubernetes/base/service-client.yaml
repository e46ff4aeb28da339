# The bootstrap address for clients inside Kubernetes: thalweg:7400. Clients then connect to each broker by its own DNS name.
apiVersion: v1
kind: Service
metadata:
  name: thalweg
spec:
  type: ClusterIP
  ports:
    - name: client
      port: 7400
      targetPort: client
      appProtocol: kubernetes.io/h2c
