#!/usr/bin/env bash
# Tests the manifests and the chart under load on a real Kubernetes node. See docs/operations/kubernetes.md#what-is-tested.
#   run.sh [--image FILE] [--all | VARIANT | VARIANT:SCENARIO,...]...
# Variants: kustomize-plain, kustomize-tls, helm-plain, helm-tls. A variant alone runs its default scenarios.
# The first scenario creates the cluster: install or upgrade-VERSION (0.1.0: kustomize-plain only). Any of these may follow:
# restart, eviction, lost-volume, scale, external (TLS only), chart (Helm only), second-cluster (kustomize-plain only).
# By default, the scenarios are distributed over the variants. --all runs each scenario with every variant that supports it.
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

default_plan=(
  "kustomize-plain:upgrade-0.4.0,eviction,scale,second-cluster"
  "kustomize-tls:install,external,lost-volume"
  "helm-plain:install,restart"
  "helm-tls:upgrade-0.2.0,chart,external,scale"
  "helm-tls:upgrade-0.4.0"
  "helm-tls:upgrade-0.3.0"
  "kustomize-plain:upgrade-0.3.0"
  "kustomize-plain:upgrade-0.1.0"
  "helm-tls:install,eviction,lost-volume"
)
common=restart,eviction,lost-volume,scale
full_plan=(
  {kustomize,helm}-{plain,tls}:upgrade-{0.4.0,0.3.0,0.2.0} kustomize-plain:upgrade-0.1.0
  "kustomize-plain:install,$common,second-cluster" "kustomize-tls:install,$common,external"
  "helm-plain:install,$common,chart" "helm-tls:install,$common,external,chart"
)

fail() {
  printf 'FAILED: %s\n' "$@" >&2
  exit 1
}

usage() {
  sed -n '2,8s/^# //p' "${BASH_SOURCE[0]}" >&2
  exit 2
}

is_valid() { # VARIANT:SCENARIO,...
  local first='install|upgrade-0\.[234]\.0' further=${common//,/|}
  [[ $1 != kustomize-plain:* ]] || first+='|upgrade-0\.1\.0'
  [[ $1 != *-tls:* ]] || further+='|external'
  [[ $1 != helm-* ]] || further+='|chart'
  [[ $1 != kustomize-plain:* ]] || further+='|second-cluster'
  [[ $1 =~ ^(kustomize|helm)-(plain|tls):($first)(,($further))*$ ]]
}

run_variant() { # NUMBER VARIANT:SCENARIO,...
  local variant=${2%:*} scenarios=${2#*:} scenario started
  prepare_cluster "$1" "${variant%-*}" "${variant#*-}"
  for scenario in ${scenarios//,/ }; do
    started=$SECONDS
    case $scenario in
      upgrade-*) scenario_upgrade "${scenario#*-}" ;;
      *) "scenario_${scenario//-/_}" ;;
    esac
    await_progress
    echo "ok: $variant: $scenario ($((SECONDS - started)) s)"
  done
  verify_load
  await_health
  echo "ok: $variant: ${written[thalweg]} records from Thalweg's client and ${written[kafka]} from kcat, each once and in order"
  delete_cluster
}

if [ "${1:-}" = --on-node ]; then
  image=$2
  # Descriptor 3 reaches the user even while the output of a command is captured.
  exec 3>&2
  trap '[ $? = 0 ] || describe_cluster >&3 2>&3' EXIT
  start_platform
  number=0
  for run in "${@:3}"; do run_variant $((++number)) "$run"; done
  exit
fi

plan=() archive=
while [ $# -gt 0 ]; do
  case $1 in
    --image) archive=${2:?--image needs a file} && shift ;;
    --all) plan+=("${full_plan[@]}") ;;
    kustomize-plain | kustomize-tls | helm-plain | helm-tls)
      for run in "${default_plan[@]}"; do [[ $run != "$1":* ]] || plan+=("$run"); done ;;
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
for version in 0.4.0 0.3.0 0.2.0 0.1.0; do
  [[ ${plan[*]} != *upgrade-$version* ]] || build_released_image $version "$images/$version.tar"
done
options=()
for file in "$archive" "$images"/*.tar; do options+=(--image "$file"); done
"$here/node.sh" "${options[@]}" "$here/run.sh" --on-node "$(image_name "$archive")" "${plan[@]}"
echo "all scenarios passed in $SECONDS s"
