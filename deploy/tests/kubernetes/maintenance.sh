# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Drains and rollouts on three nodes, with one broker in each zone. A rollout starts with broker 3, so faults affect broker 2.

node_of() { pod_field "$1" .spec.nodeName; } # BROKER
drain_node() { kubectl drain "$1" --ignore-daemonsets --delete-emptydir-data --timeout="${2:-5m}"; } # NODE [TIMEOUT]
set_zone() { quietly kubectl label --overwrite node "$1" "topology.kubernetes.io/zone=$2"; } # NODE ZONE
has_event() { k get events --field-selector "reason=$1" | grep "$2"; } # REASON PATTERN
has_logged() { k logs "thalweg-$1" -c broker | grep "$2"; } # BROKER PATTERN

# The pod stays Pending, because its volume is on the drained node.
take_down() { # BROKER
  drained=$(node_of "$1")
  quietly drain_node "$drained"
  await "broker $1 to be Pending" pod_has "$1" .status.phase Pending
}

bring_back() { quietly kubectl uncordon "$drained"; }

# The third broker must wait for a third zone, because its volume would keep it in the wrong one.
install_before_the_third_zone() {
  three_zones=yes
  set_zone node2 zone-2
  set_zone node3 zone-2
  submit
  await "a broker to wait for the third zone" has_event FailedScheduling 'topology spread'
  # The new zone must be that of the node without a broker.
  if k get pods -o wide | grep -w node3 >/dev/null; then set_zone node2 zone-3; else set_zone node3 zone-3; fi
}

# As in a node pool upgrade, each drain starts as soon as the previous node is back. Only the budget delays it.
scenario_drain() {
  local broker
  for broker in 1 2 3; do
    take_down $broker
    await_progress
    bring_back
  done
  await_rollout
}

check_that_a_drain_waits() {
  local node
  node=$(node_of 3)
  quietly k wait pdb/thalweg '--for=jsonpath={.status.currentHealthy}=2' --timeout=5m
  rejected 'disruption budget' drain_node "$node" 8s
  quietly kubectl uncordon "$node"
  rejected '"safe": *false' thalweg broker safe-to-stop 3 --output json
}

# Broker 3 must keep serving after its SIGTERM, and stop after the repair, well before its shutdown timeout.
check_that_a_rollout_waits() { # REPAIR...
  local pod end
  pod=$(pod_field 3 .metadata.uid)
  quietly k rollout restart statefulset/thalweg
  await "broker 3 to wait" has_logged 3 'waiting to stop'
  end=$((SECONDS + 30))
  quietly thalweg topic create "waiting-$SECONDS" --replicas 2
  while [ $SECONDS -lt $end ]; do await_progress; done
  pod_has 3 .metadata.uid "$pod" || fail "broker 3 has stopped"
  "$@"
  patience=180 await "broker 3 to stop" is_replaced 3 "$pod"
  await_rollout
}

is_replaced() { ! pod_has "$1" .metadata.uid "$2"; } # BROKER POD_ID

scenario_broker_down() {
  quietly thalweg broker safe-to-stop 2 --wait 2m
  take_down 2
  check_that_a_drain_waits
  check_that_a_rollout_waits bring_back
}

# The kubelet and the clients still reach broker 2, but the other brokers do not.
scenario_cut_off() {
  local address node pause
  address=$(pod_field 2 .status.podIP) node=$(node_of 2)
  nsenter --net="/run/netns/$node" nft -f - <<END
table ip cut {
  chain forward {
    type filter hook forward priority 0
    ip saddr $address tcp dport {7401, 7402} drop
    ip saddr $address tcp sport {7401, 7402} drop
    ip daddr $address tcp dport {7401, 7402} drop
    ip daddr $address tcp sport {7401, 7402} drop
  }
}
END
  check_that_a_drain_waits
  await_progress
  # A failure may pause records for longer than maintenance, but not until a client's periodic metadata refresh.
  pause=$(longest_pause)
  [ "$pause" -le 60 ] || fail "clients needed $pause s to leave the broker that is cut off"
  echo "ok: $variant: clients left the broker that is cut off within $pause s"
  check_that_a_rollout_waits cancel_and nsenter --net="/run/netns/$node" nft delete table ip cut
}

scenario_degraded() {
  quietly thalweg broker demote 2
  check_that_a_drain_waits
  check_that_a_rollout_waits cancel_and thalweg broker demote 2 --undo
}

# Saves time, because only broker 3 restarts.
cancel_and() { # REPAIR...
  quietly k rollout undo statefulset/thalweg
  quietly "$@"
}

# With the admission policies, a rollout waits without a time limit. They remain in force for all later runs.
scenario_policies() {
  local pod
  policies=yes pod=$(pod_field 3 .metadata.uid)
  quietly kubectl apply -f "$home/deploy/kubernetes/admission-policies.yaml"
  take_down 2
  quietly k rollout restart statefulset/thalweg
  await "the rollout to wait" has_event FailedDelete 'rollout waits'
  await_progress
  pod_has 3 .metadata.uid "$pod" && pod_has 3 .metadata.deletionTimestamp '' || fail "the rollout has deleted pod 3"
  bring_back
  await_rollout
}

check_that_starting_fewer_is_rejected() {
  if [ "$tool" = helm ]; then
    rejected 'would strand' helm --namespace "$namespace" upgrade thalweg "$home/deploy/helm/thalweg" --reuse-values \
      --set replicas=1,voters=1
  fi
  if [ -n "$policies" ]; then
    rejected 'would strand' k scale statefulset/thalweg --replicas=2
    quietly k scale statefulset/thalweg --replicas=3 --dry-run=server
  fi
}

zone_of() { kubectl get node "$(node_of "$1")" -o 'jsonpath={.metadata.labels.topology\.kubernetes\.io/zone}'; } # BROKER

# Broker 3 restarts in the zone of broker 2. Only an upgraded installation allows that, because it does not require three zones.
scenario_shared_zone() {
  local own shared
  own=$(zone_of 3) shared=$(zone_of 2)
  await_health
  ! grep 'loss of rack' "$work/output" && has_critical_zones '' || fail "one of three zones is reported as critical"
  set_zone "$(node_of 3)" "$shared"
  quietly k delete pod thalweg-3
  await_rollout
  await "the metric of the alert" has_critical_zones "$shared"
  await_health
  grep -q "loss of rack '$shared'" "$work/output" || fail "health does not report $shared" "$(cat "$work/output")"
  set_zone "$(node_of 3)" "$own"
}

has_critical_zones() { # ZONES
  local broker
  for broker in 1 2 3; do
    curl -fsS --insecure "https://$(pod_field $broker .status.podIP):7480/metrics" || return
  done >"$work/metrics"
  [ "$(sed -n 's/^thalweg_cluster_rack_critical{.*rack="\([^"]*\)".*} 1.*/\1/p' "$work/metrics" | sort -u)" = "$1" ]
}
