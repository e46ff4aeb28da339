# Guards the rollouts and the scaling of all Thalweg clusters in a Kubernetes cluster. Requires Kubernetes 1.30 and cluster-wide
# permissions. See docs/operations/kubernetes.md#admission-policies.
# An error in a policy admits the request, so that it cannot block other workloads.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: thalweg-rollout
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: apps/v1, kind: StatefulSet}
  # Denies the deletion of a pod, which the controller retries. Denying the new pod template would also block the other changes
  # of a deployment, and would miss a broker that fails during the rollout.
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
    objectSelector:
      matchLabels: {app.kubernetes.io/name: thalweg}
      matchExpressions: [{key: thalweg-unguarded, operator: DoesNotExist}]
  matchConditions:
    - name: by-the-controller
      expression: request.userInfo.username == 'system:serviceaccount:kube-system:statefulset-controller'
  variables:
    - name: replaced
      expression: >-
        oldObject.metadata.ownerReferences.exists(owner, owner.uid == params.metadata.uid) &&
        int(oldObject.metadata.labels['apps.kubernetes.io/pod-index']) <= params.spec.replicas
    - name: running
      expression: >-
        oldObject.status.phase == 'Running' &&
        oldObject.status.containerStatuses.exists(each, each.name == 'broker' && each.?started.orValue(false))
    - name: othersReady
      expression: >-
        params.status.?readyReplicas.orValue(0) -
        (oldObject.status.conditions.exists(each, each.type == 'Ready' && each.status == 'True') ? 1 : 0)
  validations:
    - expression: "!variables.replaced || !variables.running || variables.othersReady >= params.spec.replicas - 1"
      message: The rollout waits until all other brokers are ready. To replace this pod anyway, delete it yourself.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: thalweg-rollout
spec:
  policyName: thalweg-rollout
  validationActions: [Deny]
  paramRef:
    selector:
      matchLabels: {app.kubernetes.io/name: thalweg}
    parameterNotFoundAction: Allow
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: thalweg-scale
spec:
  failurePolicy: Ignore
  # Evaluated once for each broker pod in the namespace.
  paramKind: {apiVersion: v1, kind: Pod}
  matchConstraints:
    resourceRules:
      - {apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [statefulsets, statefulsets/scale]}
  matchConditions:
    - name: lowered-but-not-stopped
      expression: object.spec.?replicas.orValue(0) > 0 && object.spec.replicas < oldObject.spec.?replicas.orValue(0)
  variables:
    - name: broker
      expression: params.metadata.labels['apps.kubernetes.io/pod-index']
    - name: removed
      expression: >-
        params.metadata.ownerReferences.exists(owner, owner.uid == oldObject.metadata.uid) &&
        int(variables.broker) > object.spec.replicas && int(variables.broker) <= oldObject.spec.replicas
    # The termination message is the end of the broker's log.
    - name: decommissioned
      expression: >-
        params.status.?containerStatuses.orValue([]).exists(each, each.name == 'broker' && !each.ready &&
          [each.state, each.lastState].exists(state, has(state.terminated) && state.terminated.exitCode == 4 &&
            state.terminated.?message.orValue('').contains('BROKER_REMOVED')))
  validations:
    - expression: "!variables.removed || variables.decommissioned"
      messageExpression: >-
        'Scaling in would strand the replicas of broker ' + variables.broker + '. Run `thalweg broker decommission ' +
        variables.broker + '`, and wait until the broker has exited. If `thalweg broker list` does not show it, run `kubectl label pod ' +
        params.metadata.name + ' thalweg-unguarded=true`.'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: thalweg-scale
spec:
  policyName: thalweg-scale
  validationActions: [Deny]
  paramRef:
    selector:
      matchLabels: {app.kubernetes.io/name: thalweg}
      matchExpressions: [{key: thalweg-unguarded, operator: DoesNotExist}]
    parameterNotFoundAction: Allow
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: thalweg-start
spec:
  failurePolicy: Ignore
  # A stopped cluster has no pods, so its claims show which brokers it has.
  paramKind: {apiVersion: v1, kind: PersistentVolumeClaim}
  matchConstraints:
    resourceRules:
      - {apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [statefulsets, statefulsets/scale]}
  matchConditions:
    - name: started
      expression: object.spec.?replicas.orValue(0) > 0 && oldObject.spec.?replicas.orValue(0) == 0
  validations:
    - expression: params.metadata.name != 'data-' + object.metadata.name + '-' + string(object.spec.replicas + 1)
      messageExpression: >-
        'Starting fewer brokers would strand the replicas on ' + params.metadata.name + '. Return to the previous count. ' +
        'If that broker was decommissioned, run `kubectl label pvc ' + params.metadata.name + ' thalweg-unguarded=true`.'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: thalweg-start
spec:
  policyName: thalweg-start
  validationActions: [Deny]
  paramRef:
    selector:
      matchLabels: {app.kubernetes.io/name: thalweg}
      matchExpressions: [{key: thalweg-unguarded, operator: DoesNotExist}]
    parameterNotFoundAction: Allow
