# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# The Java libraries, as one bundle for the Central Portal's publisher API.

maven_artifacts() { grep -v '^#' .ci/publishing/maven-artifacts.txt; }

# Prints the paths in a Maven repository, without signatures and checksums.
maven_files() {
  maven_artifacts | awk -v group="${setting[maven.group]//.//}" -v version="$version" \
    '{ for (i = 2; i <= NF; i++) print group "/" $1 "/" version "/" $1 "-" version $i }'
}

# Installs nothing, so that the local repository never has a version that may differ from the published one.
build_maven() {
  logged maven env -C "$checkout" mvn -B -ntp deploy -Pdist,publish -Dmaven.test.skip -Dmaven.install.skip \
    -am -pl "$(maven_artifacts | awk '{ printf ":%s,", $1 }')deploy/package" \
    "-DaltDeploymentRepository=build::file:$checkout/.thalweg/deployed" "-Ddeb.maintainer=$(maintainer)"
}

# Central requires these elements, and a Maven profile cannot supply them.
add_owner() { # POM
  sed -i '/^<\/project>/d' "$1"
  sed 's/&/\&amp;/g' >>"$1" <<END
  <url>${setting[project.url]}</url>
  <developers>
    <developer>
      <name>${setting[maintainer.name]}</name>
      <email>${setting[maintainer.email]}</email>
    </developer>
  </developers>
  <scm>
    <connection>scm:git:${setting[project.repository]}</connection>
    <tag>v$version</tag>
    <url>${setting[project.repository]}</url>
  </scm>
</project>
END
}

stage_maven() {
  local path file sum
  for path in $(maven_files); do
    file=$staged/maven/$path
    install -D -m 644 "$checkout/.thalweg/deployed/$path" "$file"
    [[ $file != *.pom ]] || add_owner "$file"
    sign_file "$file"
    for sum in md5 sha1; do "${sum}sum" <"$file" | awk '{ printf "%s", $1 }' >"$file.$sum"; done
  done
  diff <(maven_artifacts | cut -d' ' -f1 | sort) \
    <(grep -rhoP --include '*.pom' '<artifactId>\Kthalweg[^<]*' "$staged/maven" | sort -u) >&2 ||
    fail "a published pom names an unpublished artifact; add it to .ci/publishing/maven-artifacts.txt"
  jar --create --no-manifest --no-compress --file "$staged/maven.zip" -C "$staged/maven" .
}

# Central limits both per month.
bundle_size() { echo "$(find "$staged/maven" -type f | wc -l) files, $(du -m "$staged/maven.zip" | cut -f1) MiB"; }

portal() { # METHOD PATH [CURL_OPTION...]
  local response=$state/portal-response
  : >"$response"
  printf 'Authorization: Bearer %s' "$(printf %s "$CENTRAL_TOKEN" | base64 -w0)" |
    http --fail-with-body --header @- --output "$response" --request "$1" "${@:3}" "${setting[maven.portal]}/api/v1/publisher/$2" ||
    fail "the request $2 to ${setting[maven.portal]} failed: $(<"$response")"
  cat "$response"
}

deployment_has_left() { # STATES
  (portal POST "status?id=$(<"$state/deployment")" --retry 8 >"$state/deployment.json") ||
    fail "run the command again; if the portal has dropped the deployment, first delete $state/deployment"
  ! [[ $(deployment_state) =~ ^($1)$ ]]
}

deployment_state() { jq -r .deploymentState "$state/deployment.json"; }

# The next run then uploads the bundle again.
drop_deployment() {
  [ -s "$state/deployment" ] || return 0
  local id
  id=$(<"$state/deployment")
  rm -f "$state/upload.done" "$state/deployment"
  (portal DELETE "deployment/$id" >/dev/null) || echo "publish: drop the deployment $id in the portal" >&2
}

require_deployment() { # STATES
  ! [[ $(deployment_state) =~ ^($1)$ ]] || return 0
  [ "$(deployment_state)" != FAILED ] || drop_deployment
  fail "Central has not accepted the bundle; correct the cause, and run the command again:" "$(jq . "$state/deployment.json")"
}

# If the response is lost, the next run uploads a second deployment. The first is never published.
upload_bundle() {
  [ -s "$state/deployment" ] || portal POST "upload?name=thalweg-$version&publishingType=USER_MANAGED" \
    --form "bundle=@\"$staged/maven.zip\"" >"$state/deployment"
  await 3600 "Central's validation" deployment_has_left 'PENDING|VALIDATING'
  require_deployment 'VALIDATED|PUBLISHING|PUBLISHED'
}

# Central publishes a bundle as a whole, and a signature is unique to its bundle. The step verify compares all files.
first_signature() { maven_files | sed -n '1s/$/.asc/p'; }

staged_maven() { digest <"$staged/maven/$(first_signature)"; }

published_maven() { if_present "${setting[maven.repository]}/$(first_signature)" digest; }

push_maven() {
  upload_bundle
  [ "$(deployment_state)" != VALIDATED ] || portal POST "deployment/$(<"$state/deployment")" >/dev/null
  echo "waiting for Central to publish"
  await 7200 "Central's publication" deployment_has_left 'VALIDATED|PUBLISHING'
  require_deployment PUBLISHED
}
