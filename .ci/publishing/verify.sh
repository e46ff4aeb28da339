# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Uses the artifacts as a user does: the image before its upload, and all artifacts after their publication.

# The tests have not run on the owner's base image.
step_try() {
  local name=localhost/candidate:$version
  rm -f "$state/candidate.tar"
  skopeo copy --quiet "oci:$staged/image" "docker-archive:$state/candidate.tar:$name"
  logged candidate deploy/tests/kubernetes/node.sh --containerd-only --image "$state/candidate.tar" \
    timeout 600 ctr -n k8s.io run --rm --net-host --cgroup '' "$name" candidate bash -ec '
      thalweg server --dev >/tmp/log 2>&1 &
      until grep -q "Data directory" /tmp/log || ! kill -0 $!; do sleep 1; done
      cat /tmp/log
      thalweg topic create orders
      echo oar | thalweg produce orders --compression zstd
      [ "$(thalweg consume orders --until-end --format %v)" = oar ]'
  rm "$state/candidate.tar"
}

is_visible() { [ "$("published_$1")" = "$("staged_$1")" ]; } # ARTIFACT

# Downloads every file that a staged directory has, and compares them.
download_staged() { # NAME URL
  local path
  for path in $(cd "$staged/$1" && find . -type f -printf '%P\n'); do
    # A Maven repository may write checksums of its own; Maven checks them.
    [[ $path =~ \.(md5|sha1)$ ]] && continue
    download "$2/$path" "$user/$1/$path"
    cmp "$staged/$1/$path" "$user/$1/$path" || fail "$2/$path differs from the staged file"
  done
}

verify_files() {
  local path
  download_staged downloads "${setting[downloads.url]}/$version"
  verify_file "$user/downloads/SHA256SUMS"
  env -C "$user/downloads" sha256sum --check --quiet SHA256SUMS
  download_staged maven "${setting[maven.repository]}"
  for path in $(maven_files); do verify_file "$user/maven/$path"; done
  echo "the downloads and the Maven artifacts have valid signatures"
}

verify_registry() {
  local reference
  for reference in "${setting[image.repository]}:$version" "$(chart_repository):$version"; do
    manifest "$reference" --no-creds >/dev/null || fail "users cannot pull $reference; make the repository public"
    logged cosign verify_manifest "$reference"
  done
  logged chart helm_at_registry pull "oci://$(chart_repository)" --version "$version" --destination "$user"
  check_chart_image "$user/thalweg-$version.tgz"
  echo "the image and the chart have valid signatures"
}

local_cluster() { THALWEG_AUTO_ARCHIVE=false "$user/thalweg-$version/bin/thalweg" local "$@" --dir "$user/cluster"; }

stop_local_cluster() { [ ! -d "$user/cluster" ] || local_cluster down >/dev/null || true; }

verify_npm() {
  local bootstrap
  local -x THALWEG_AUTO_ARCHIVE=false
  tar -xzf "$user/downloads/thalweg-$version.tar.gz" -C "$user"
  echo '{}' >"$user/package.json"
  logged npm env -C "$user" npm install --ignore-scripts --cache "$user/cache" "$(npm_registry_option)" \
    "${setting[npm.package]}@$version"
  bootstrap=$(local_cluster up --brokers 1 --base-port 0 --output json | jq -er '.[0].client')
  logged topic "$user/thalweg-$version/bin/thalweg" topic create orders --bootstrap "$bootstrap"
  cp .ci/publishing/round-trip.mjs "$user"
  logged node timeout 120 node "$user/round-trip.mjs" "${setting[npm.package]}" "$bootstrap"
  # The step finish records the format of this data directory.
  cp "$(find "$user/cluster" -name node.json)" "$state"
  echo "a new npm project writes to a broker from the archive, and reads the record"
}

step_verify() {
  local artifact user=$state/user
  for artifact in "${artifacts[@]}"; do await 3600 "$artifact $version to become visible" is_visible "$artifact"; done
  stop_local_cluster
  rm -rf "$user"
  verify_files
  verify_registry
  (
    trap stop_local_cluster EXIT
    verify_npm
  )
  "$checkout/deploy/outside.sh" --repository "${setting[maven.repository]}"
  rm -rf "$user"
}
