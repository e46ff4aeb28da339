# Usage: helm template thalweg deploy/helm/thalweg
apiVersion: v2
name: thalweg
description: A clustered log broker
type: application
version: 0.7.0-SNAPSHOT
appVersion: 0.7.0-SNAPSHOT
kubeVersion: ">=1.28.0-0"
