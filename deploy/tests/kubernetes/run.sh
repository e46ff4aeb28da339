#!/usr/bin/env bash
# Tests the manifests and the chart under load on real Kubernetes nodes. See docs/operations/kubernetes.md#what-is-tested.
#   run.sh [--image FILE] [--zones] [--all | VARIANT | VARIANT:SCENARIO,...]...
#   run.sh [--image FILE] --defaults[=chart|base|upgrade-0.6.0]     installs or upgrades with default values, on three nodes
# Variants: kustomize-plain, kustomize-tls, helm-plain, helm-tls. A variant alone runs its default scenarios.
# The first scenario creates the cluster: install or upgrade-0.6.0. Any of these may follow:
# restart, scale, missing-image, external (TLS only), chart (Helm only), second-cluster (kustomize-plain only).
# On one node, also: eviction, lost-volume. --zones starts three nodes in three zones, and offers instead: drain, broker-down,
# cut-off, degraded, policies, shared-zone (TLS only, after an upgrade), access (helm-tls only).
# By default, the scenarios are distributed over the variants. --all runs those for one node with every variant that supports it.
# The default image is the result of `mvn package -DskipTests -Pdist`. Requires kcat, curl, rclone, and the requirements of node.sh.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
shopt -s inherit_errexit

here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
home=${here%/*/*/*}

. "$here/images.sh"
. "$here/cluster.sh"
. "$here/platform.sh"
. "$here/load.sh"
. "$here/scenarios.sh"
. "$here/maintenance.sh"
. "$here/access.sh"
. "$here/defaults.sh"

default_plan=(
  "kustomize-plain:upgrade-0.6.0,eviction,scale,second-cluster"
  "kustomize-tls:install,external,lost-volume"
  "helm-plain:install,restart"
  "helm-tls:upgrade-0.6.0,chart,external,scale"
  "helm-tls:install,eviction,lost-volume"
)
zones_plan=(
  "helm-tls:install,broker-down,cut-off,access,drain,degraded"
  "helm-tls:upgrade-0.6.0,shared-zone,scale,missing-image"
  "kustomize-plain:upgrade-0.6.0,policies,scale,missing-image"
)
# On three nodes, no key may pause for longer during maintenance.
max_pause_seconds=20
common=restart,eviction,lost-volume,scale
full_plan=(
  {kustomize,helm}-{plain,tls}:upgrade-0.6.0
  "kustomize-plain:install,$common,second-cluster" "kustomize-tls:install,$common,external"
  "helm-plain:install,$common,chart" "helm-tls:install,$common,external,chart"
)

fail() {
  printf 'FAILED: %s\n' "$@" >&2
  exit 1
}

usage() {
  sed -n '2,11s/^# //p' "${BASH_SOURCE[0]}" >&2
  exit 2
}

is_valid() { # VARIANT:SCENARIO,...
  local first='install|upgrade-0\.6\.0' further='restart|scale|missing-image'
  if [ "$nodes" = 1 ]; then
    further+='|eviction|lost-volume'
  else
    further+='|drain|broker-down|cut-off|degraded|policies'
    [[ $1 != *-tls:upgrade-* ]] || further+='|shared-zone'
    [[ $1 != helm-tls:* ]] || further+='|access'
  fi
  [[ $1 != *-tls:* ]] || further+='|external'
  [[ $1 != helm-* ]] || further+='|chart'
  [[ $1 != kustomize-plain:* ]] || further+='|second-cluster'
  [[ $1 =~ ^(kustomize|helm)-(plain|tls):($first)(,($further))*$ ]]
}

run_scenario() { # SCENARIO
  local started=$SECONDS pause
  case $1 in
    upgrade-*) scenario_upgrade "${1#*-}" ;;
    *) "scenario_${1//-/_}" ;;
  esac
  await_progress
  pause=$(longest_pause)
  [ "$nodes" = 1 ] || [ "$pause" -le $max_pause_seconds ] || fail "$1 paused records for $pause s; see $work/earlier-pauses"
  echo "ok: $variant: $1 ($((SECONDS - started)) s, longest pause $pause s)"
}

run_variant() { # NUMBER VARIANT:SCENARIO,...
  local variant=${2%:*} scenarios=${2#*:} scenario
  prepare_cluster "$1" "${variant%-*}" "${variant#*-}"
  for scenario in ${scenarios//,/ }; do run_scenario "$scenario"; done
  verify_load
  await_health
  echo "ok: $variant: ${written[thalweg]} records from Thalweg's client and ${written[kafka]} from kcat, each once and in order"
  if [[ $scenarios == *broker-down* ]]; then
    take_down 2
    stop_cluster "with one broker down, the others"
    bring_back
  else
    stop_cluster "all brokers"
  fi
  [ "$nodes" = 1 ] || [[ $scenarios != *scale* ]] || check_that_starting_fewer_is_rejected
  delete_cluster
}

if [ "${1:-}" = --on-node ]; then
  image=$2 nodes=$3 policies=''
  # Descriptor 3 reaches the user even while the output of a command is captured.
  exec 3>&2
  trap '[ $? = 0 ] || describe_cluster >&3 2>&3' EXIT
  start_platform
  number=0
  for run in "${@:4}"; do
    if [[ $run == defaults:* ]]; then run_defaults $((++number)) "${run#*:}"; else run_variant $((++number)) "$run"; fi
  done
  exit
fi

plan=() archive='' nodes=1
[[ " $* " != *' --zones '* ]] || nodes=3 default_plan=("${zones_plan[@]}") full_plan=("${zones_plan[@]}")
while [ $# -gt 0 ]; do
  case $1 in
    --image) archive=${2:?--image needs a file} && shift ;;
    --zones) ;;
    --defaults) nodes=3 plan+=(defaults:{chart,base,upgrade-0.6.0}) ;;
    --defaults=chart | --defaults=base | --defaults=upgrade-0.6.0) nodes=3 plan+=("defaults:${1#*=}") ;;
    --all) plan+=("${full_plan[@]}") ;;
    kustomize-plain | kustomize-tls | helm-plain | helm-tls)
      for run in "${default_plan[@]}"; do [[ $run != "$1":* ]] || plan+=("$run"); done
      [[ ${plan[*]} == *"$1":* ]] || fail "$1 has no default scenarios on three nodes" ;;
    *) is_valid "$1" || usage; plan+=("$1") ;;
  esac
  shift
done
[ ${#plan[@]} -gt 0 ] || plan=("${default_plan[@]}")
[ -n "$archive" ] || archive=$(compgen -G "$home/deploy/package/target/thalweg-*-image.tar") ||
  fail "there is no image; build it with: mvn package -DskipTests -Pdist"

images=$(mktemp -d)
trap 'rm -rf "$images"' EXIT
build_kcat_image "$images/kcat.tar"
for version in $(grep -o 'upgrade-[0-9.]*' <<<"${plan[*]}" | cut -d- -f2 | sort -u); do
  build_released_image "$version" "$images/$version.tar"
done
options=(--nodes "$nodes")
for file in "$archive" "$images"/*.tar; do options+=(--image "$file"); done
"$here/node.sh" "${options[@]}" "$here/run.sh" --on-node "$(image_name "$archive")" "$nodes" "${plan[@]}"
echo "all scenarios passed in $SECONDS s"
