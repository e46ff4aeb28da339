# The traffic is TLS instead of cleartext HTTP/2, so a service mesh or gateway must pass it through unchanged.
apiVersion: v1
kind: Service
metadata:
  name: thalweg
spec:
  ports:
    - port: 7400
      appProtocol: tcp
