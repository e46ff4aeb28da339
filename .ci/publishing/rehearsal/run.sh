#!/usr/bin/env bash
# Runs `.ci/publish VERSION` for HEAD as an owner would, against servers on loopback, and kills it after each step.
# Requires the programs of `.ci/install-tools .thalweg/tools --release`, and what deploy/tests/kubernetes/node.sh requires.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
shopt -s inherit_errexit
here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
home=${here%/*/*/*}
cd "$home"
export NODE_PROGRAMS=${NODE_PROGRAMS:-$home/.thalweg/node}

. "$here/../common.sh"
. "$here/owner.sh"

passed() { echo "ok: $1 (at $SECONDS s)"; }

clean_up() {
  local status=$?
  [ -z "$running" ] || kill -- "-$running" 2>/dev/null || true
  stop_servers
  if [ $status = 0 ]; then rm -rf "$work"; else echo "publish: the files of the rehearsal are in $work" >&2; fi
}

# Sends SIGKILL to the command and its children when it prints a line, so the kill falls into the next piece of work.
kill_at() { # LINE
  local line
  setsid .ci/publish "$version" <<<"$version" &>"$work/pipe" &
  running=$!
  while IFS= read -r line; do
    echo "$line" >>"$work/publish.log"
    if [[ $line = "$1"* ]]; then kill -KILL -- "-$running" && break; fi
  done <"$work/pipe" 2>/dev/null
  wait "$running" 2>/dev/null || true
  running=
  [[ $line = "$1"* ]] || fail "the command ended before '$1':" "$(tail -n 60 "$work/publish.log")"
  passed "killed at '$1'"
}

kill_after() { # STEP...
  local step
  for step; do kill_at "==> $step: done"; done
}

# Runs the command without a confirmation.
expect_refusal() { # MESSAGE...
  local output message
  if output=$(.ci/publish "$version" 2>&1 </dev/null); then fail "the command should report '$1':" "$output"; fi
  for message; do [[ $output = *"$message"* ]] || fail "the command should report '$message':" "$output"; done
  passed "refused: $1"
}

expect_refusal_with() { # FILE REPLACEMENT MESSAGE...
  mv "$1" "$work/original"
  echo "$2" >"$1"
  expect_refusal "${@:3}"
  mv "$work/original" "$1"
}

reject_incomplete_setup() {
  local missing
  mapfile -t missing < <(sed 's/=.*/ is missing/' .ci/publish.properties)
  CENTRAL_TOKEN='' expect_refusal_with .ci/publish.properties '' "${missing[@]}" 'CENTRAL_TOKEN is not set' uncommitted
  expect_refusal_with .ci/publish.properties "git.remote=$work/git/thalweg.git" 'a rehearsal uses only 127.0.0.1'
  CENTRAL_TOKEN=expired:token expect_refusal_with "$work/npmrc" '' 'npm has no login' 'does not accept CENTRAL_TOKEN'
}

copy_tag() { skopeo copy --quiet --all --{src,dest}-tls-verify=false "docker://$registry/$1" "docker://$registry/$2"; }

reject_other_content() {
  local artifact existing=()
  copy_tag "thalweg:$version" thalweg:saved
  copy_tag base:latest "thalweg:$version"
  expect_refusal "image $version is published with the digest"
  copy_tag thalweg:saved "thalweg:$version"
  expect_refusal_with "$work/downloads/$version/SHA256SUMS" other "downloads $version is published with the digest"
  for artifact in image chart maven npm downloads tag; do existing+=("$artifact $version exists"); done
  mv "$release" "$work/saved"
  expect_refusal "${existing[@]}"
  rm -r "$release"
  mv "$work/saved" "$release"
}

published_files() { find "$work"/{registry,npm,portal/repository,downloads,git} -type f -printf '%p %s %T@\n' | sort; }

check_history() {
  local remote=$work/git/thalweg.git
  logged tag git -C "$remote" verify-tag "v$version"
  [ "$(git -C "$remote" rev-parse main "v$version^{commit}" "v$version^")" = "$(git rev-parse HEAD HEAD^ "$1")" ] ||
    fail "main should end with the tagged release commit and one further commit"
  [ "$(git grep -lE "^(\| |## )?$version( |$)" -- CHANGELOG.md docs/{SECURITY,compatibility}.md '*/releases.txt' | wc -l)" = 4 ] ||
    fail "the last commit should add the release to the lists of releases"
  git cat-file -e "HEAD:deploy/compatibility/fixtures/$version.zip" || fail "the last commit should add the fixture of the release"
  passed "main has the signed tag, and continues with $(source_version)"
}

for tool in cosign docker-registry gpg helm jq npm openssl python3 rclone skopeo syft verdaccio; do
  has $tool || problem "$tool is missing; run: .ci/install-tools .thalweg/tools --release"
done
report_problems
[ -z "$(git status --porcelain)" ] || echo "publish: the rehearsal uses HEAD, without the uncommitted changes" >&2

work=$(mktemp -d -t thalweg-rehearsal.XXXXXX)
state=$work running=
trap clean_up EXIT
mkfifo "$work/pipe"
echo "the output of the command is in $work/publish.log"
enter_clone
version=$(source_version)
release=$PWD/.thalweg/publish/$version
isolate_tools
create_keys
start_servers
commit_settings "${IMAGE_BASE:-$home/.thalweg/image-base}"

reject_incomplete_setup
kill_after check prepare test
git commit --quiet --allow-empty --message "release: stand for the fix of a failed test"
source_commit=$(git rev-parse HEAD)
kill_after build stage
digests=$(checksums "$release/staged")
expect_refusal_with "$release/staged/maven.zip" damaged 'the staged files have changed'
kill_after try
expect_refusal_with "$work/keyring.gpg" '' 'Central has not accepted the bundle' 'has no valid signature'
kill_after upload
expect_refusal 'not confirmed'
kill_after confirm npm image chart
kill_at 'waiting for Central'
kill_after maven downloads tag
reject_other_content
kill_after verify
.ci/publish "$version" </dev/null | tee -a "$work/publish.log" | tail -n 1
[ "$(checksums "$release/staged")" = "$digests" ] || fail "a later run has staged other files"
check_history "$source_commit"

published_files >"$work/published"
logged repetition .ci/publish "$version"
published_files | diff "$work/published" - || fail "a run after the release has changed published files"
passed "a further run changes nothing"

logged kubelet deploy/tests/kubernetes/node.sh "$here/kubelet.sh" "$work/registry.yaml" "$registry" "$version" \
  "$(jq -r '.manifests[0].digest' "$release/staged/image/index.json")"
passed "a kubelet pulls the image of the published chart, and the broker stores a record"
echo "the rehearsal of $version passed in $SECONDS s"
