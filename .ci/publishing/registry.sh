# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# The image and the chart, which are both stored in OCI registries.

# Uses the same logins as helm and cosign.
skopeo() { REGISTRY_AUTH_FILE=${DOCKER_CONFIG:-$HOME/.docker}/config.json command skopeo "$@"; }

uses_tls() { if is_loopback "$1"; then echo false; else echo true; fi; } # REFERENCE

manifest() { skopeo inspect --raw --tls-verify="$(uses_tls "$1")" "${@:2}" "docker://$1"; } # REFERENCE [OPTION...]

# Passes a manifest to a command, unless the registry reports that there is none.
if_tagged() { # REFERENCE COMMAND...
  local error
  if error=$(manifest "$1" 2>&1 >"$state/response"); then
    "${@:2}" <"$state/response"
  elif ! [[ $error =~ (manifest|name)\ unknown|(artifact|repository)\ [^\ ]+\ not\ found ]]; then
    fail "cannot read $1; check the login, and create the repository if the registry requires that:" "$error"
  fi
}

stage_image() {
  logged image "$checkout/deploy/package/platforms.sh" "${setting[image.base]}" "$staged/image"
  logged check-image "$checkout/deploy/tests/packages/check-image.sh" "$staged/image"
}

staged_image() { jq -er '.manifests[0].digest' "$staged/image/index.json"; }

published_image() { if_tagged "${setting[image.repository]}:$version" digest; }

copy_image() { # TAG
  skopeo copy --quiet --retry-times 3 --all --preserve-digests --dest-tls-verify="$(uses_tls "${setting[image.repository]}")" \
    "oci:$staged/image" "docker://${setting[image.repository]}:$1"
}

# The tag is unique, because a registry may forbid moving one.
upload_candidate() {
  local tag found
  tag=candidate-$(staged_image | cut -c8-19)
  found=$(if_tagged "${setting[image.repository]}:$tag" digest)
  [ -n "$found" ] || copy_image "$tag"
  manifest "${setting[image.repository]}:$tag" --no-creds >/dev/null ||
    fail "users cannot pull ${setting[image.repository]}; make the repository public, and run the command again"
}

push_image() { copy_image "$version"; }

sign_image() { sign_manifest "${setting[image.repository]}@$(staged_image)"; }

chart_repository() { echo "${setting[chart.repository]}/thalweg"; }

helm_at_registry() {
  if is_loopback "${setting[chart.repository]}"; then helm "$@" --plain-http; else helm "$@"; fi
}

# Creates the directory `manifests`: the chart, the Kubernetes manifests and the Compose files, with the published image.
export_manifests() {
  manifests=$state/thalweg-$version-manifests
  rm -rf "$manifests"
  mkdir "$manifests"
  git archive --add-file LICENSE "$release_ref:deploy" compose helm kubernetes monitoring | tar -x -C "$manifests"
  "$checkout/deploy/kubernetes/set-image.sh" "$manifests" "${setting[image.repository]}" "$(staged_image)"
}

check_chart_image() { # FILE
  local images
  local values=insecure=true,networkPolicy.enabled=false,clusterId=00000000-0000-0000-0000-000000000001
  images=$(helm template thalweg "$1" --set "$values" | sed -n 's/^[ -]*image: //p' | tr -d '"' | sort -u)
  [ "$images" = "${setting[image.repository]}:$version@$(staged_image)" ] ||
    fail "the chart must name only the image of this release, with its digest, but names: $images"
}

stage_chart() {
  local chart=$manifests/helm/thalweg
  cp "$checkout/LICENSE" "$chart"
  cat >>"$chart/Chart.yaml" <<END
home: ${setting[project.url]}
sources: ["${setting[project.repository]}"]
END
  logged chart helm package "$chart" --destination "$staged"
  check_chart_image "$staged/thalweg-$version.tgz"
}

staged_chart() { digest <"$staged/thalweg-$version.tgz"; }

# The manifest contains a time, so only its layer identifies the chart.
published_chart() { if_tagged "$(chart_repository):$version" jq -r '.layers[0].digest'; }

push_chart() { logged chart helm_at_registry push "$staged/thalweg-$version.tgz" "oci://${setting[chart.repository]}"; }

sign_chart() {
  manifest "$(chart_repository):$version" >"$state/chart.json"
  [ "$(jq -r '.layers[].digest' "$state/chart.json")" = "$(staged_chart)" ] ||
    fail "$(chart_repository):$version is not the staged chart, so it is not signed; find out who published it"
  sign_manifest "$(chart_repository)@$(digest <"$state/chart.json")"
}
