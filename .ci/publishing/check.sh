# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Collects all reasons why a release cannot start.

check_tools() {
  local tool absent=()
  for tool in cosign curl flock git gpg gpgv helm jar jq kcat micromamba mvn node npm openssl rclone skopeo syft unzip; do
    has $tool || absent+=("$tool")
  done
  [ "${#absent[@]}" = 0 ] ||
    problem "programs are missing: ${absent[*]}; \`.ci/install-tools .thalweg/tools --release\` installs most programs"
  is_done try || { [ "$(id -u)" = 0 ] && has apt-get; } ||
    problem "the tests install packages and start containers; run the command as root on a disposable Debian machine"
}

check_name() { # SETTING NAME_IN_SOURCES
  [ "${setting[$1]:-$2}" = "$2" ] || problem "$1 is ${setting[$1]}, but the sources use $2; rename it there first"
}

check_sources() {
  [ -z "$(git status --porcelain)" ] || problem "the checkout has uncommitted changes; commit or remove them"
  [ "$(git branch --show-current)" = main ] || problem "a release is a commit of main; switch to that branch"
  git var GIT_COMMITTER_IDENT &>/dev/null || problem "git has no identity for the release commit; set user.name and user.email"
  check_name maven.group "$(sed -n 's|^  <groupId>\(.*\)<.*|\1|p' pom.xml)"
  check_name npm.package "$(sed -n 's|^  "name": "\(.*\)",|\1|p' client-sdk/node/package.json)"
  [ "${setting[image.repository]}" != "$(chart_repository)" ] ||
    problem "the image and the chart would both be $(chart_repository):$version; change chart.repository"
  ! is_done confirm || return 0
  if grep -q "^$version " deploy/compatibility/releases.txt; then
    problem "$version is an earlier release; the sources have the version $(source_version)"
  elif [ "$(source_version)" != "$version" ]; then
    problem "the sources have the version $(source_version); to release $version, run .ci/set-version $version-SNAPSHOT"
  fi
  grep -qE "^## (Unreleased|$version$)" CHANGELOG.md || problem "CHANGELOG.md needs a section '## Unreleased'"
}

check_credentials() {
  local registry
  [ -n "${CENTRAL_TOKEN:-}" ] || problem "CENTRAL_TOKEN is not set: the user token of the Central Portal, as NAME:PASSWORD"
  has skopeo || return 0
  for registry in $(printf '%s\n' "${setting[image.repository]%%/*}" "${setting[chart.repository]%%/*}" | uniq); do
    skopeo login --get-login "$registry" &>/dev/null ||
      problem "there is no login for $registry; run: cosign login $registry --username NAME --password-stdin"
  done
}

check_machine() {
  check_tools
  check_sources
  check_keys
  check_credentials
}

probe() { # PROBLEM COMMAND...
  local output
  output=$("${@:2}" 2>&1 >/dev/null </dev/null) || problem "$1: ${output//$'\n'/ }"
}

check_unpublished() {
  local artifact found
  for artifact in "${artifacts[@]}"; do
    if ! found=$("published_$artifact" 2>"$state/error"); then
      problem "cannot tell whether $artifact $version exists: $(sed 's/^publish: //' "$state/error" | paste -sd' ')"
    elif [ -n "$found" ]; then
      problem "$artifact $version exists; resume with the ${state#"$PWD"/} that published it, or release the next version"
    fi
  done
}

# Finds a wrong address or login before the tests, which take hours.
check_destinations() {
  ! is_done confirm || return 0
  probe "npm has no login; run npm login" npm_at_registry whoami
  probe "the Central Portal does not accept CENTRAL_TOKEN" \
    portal GET "published?namespace=${setting[maven.group]}&name=thalweg-bom&version=$version"
  probe "git cannot push main to git.remote" git push --quiet --dry-run "${setting[git.remote]}" main
  probe "the downloads cannot be published" probe_downloads
  probe "skopeo cannot read image.base" manifest "$(sed -E 's/:[^:/]+@/@/' <<<"${setting[image.base]}")"
  check_unpublished
}
