#!/usr/bin/env bash
# Installs the published chart on a node that has no image of Thalweg, and runs the chart's Jobs in the published image.
# Runs inside deploy/tests/kubernetes/node.sh.
#   kubelet.sh REGISTRY_CONFIGURATION REGISTRY_ADDRESS VERSION IMAGE_DIGEST
set -euxo pipefail
registry=$2 version=$3 digest=$4
cd "$NODE_STATE"
trap '[ $? = 0 ] || { kubectl get events,pods; kubectl logs --selector job-name --prefix; }' EXIT

# The node has its own loopback interface, so a second process serves the registry's files. It ends with the node.
docker-registry serve "$1" &>log/registry.log &
curl --silent --fail --retry 30 --retry-delay 1 --retry-connrefused "http://$registry/v2/"

kubectl create --filename - <<'END'
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: backups}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
END
helm install thalweg "oci://$registry/charts/thalweg" --version "$version" --plain-http --wait --timeout 5m --values - <<'END'
replicas: 1
voters: 1
resources: {requests: {cpu: 100m, memory: 512Mi}}
apply: {document: {topics: [{name: orders, partitions: 1}]}}
backup: {enabled: true, claimName: backups}
END
[ "$(kubectl get pod thalweg-1 --output 'jsonpath={.status.containerStatuses[0].imageID}')" = "$registry/thalweg@$digest" ]
helm test thalweg
echo oar | kubectl exec --stdin thalweg-1 -- thalweg produce orders
[ "$(kubectl exec thalweg-1 -- thalweg consume orders --until-end --format %v)" = oar ]

kubectl create job backup --from cronjob/thalweg-backup
# Runs the scale-in check and the Job that applies the earlier document.
helm rollback thalweg 1
kubectl wait --for condition=Complete --timeout 5m job/backup job/thalweg-apply job/thalweg-revert
kubectl logs job/backup | grep verified
