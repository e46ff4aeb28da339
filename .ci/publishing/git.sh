# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# The release commit, its tag, and the commit after it. The owner's branch and files change only in the last step.

release_ref=refs/publish/$version/release
next_ref=refs/publish/$version/next

clone_commit() { # REF DIRECTORY
  rm -rf "$2" "$2.partial"
  git clone --quiet --no-checkout . "$2.partial"
  git -C "$2.partial" fetch --quiet origin "$1"
  git -C "$2.partial" checkout --quiet --detach FETCH_HEAD
  mv "$2.partial" "$2"
}

clone_release() { clone_commit "$release_ref" "$1"; } # DIRECTORY

# Runs a function in a copy of the parent, and commits the result with the git configuration of this checkout.
commit_edit() { # PARENT REF MESSAGE FUNCTION
  local copy=$state/edit tree commit
  clone_commit "$1" "$copy"
  (
    cd "$copy" || exit
    "$4"
  )
  GIT_INDEX_FILE=$copy/.git/index git --work-tree "$copy" add --all
  tree=$(GIT_INDEX_FILE=$copy/.git/index git write-tree)
  commit=$(git commit-tree -p "$(git -C "$copy" rev-parse HEAD)" -m "$3" "$tree")
  git update-ref "$2" "$commit"
  rm -rf "$copy"
}

edit_release() {
  .ci/set-version "$version"
  sed -i "s/\(<project.build.outputTimestamp>\)[^<]*/\1$(date -u +%F)T00:00:00Z/" pom.xml
  sed -i "s/^## Unreleased.*/## $version/" CHANGELOG.md
}

step_prepare() { commit_edit HEAD "$release_ref" "release: $version" edit_release; }

staged_tag() { git rev-parse "$release_ref"; }

# An annotated tag has a second line, with its commit.
published_tag() { git ls-remote "${setting[git.remote]}" "refs/tags/v$version" "refs/tags/v$version^{}" | tail -n 1 | cut -f1; }

push_tag() {
  git -c gpg.format=openpgp tag --force --local-user "${setting[gpg.key]}" --message "Thalweg $version" "v$version" "$release_ref"
  git push --quiet "${setting[git.remote]}" "refs/tags/v$version"
}

next_version() { awk -F. '{ print $1 "." $2 + 1 ".0" }' <<<"$version"; }

edit_next() {
  local previous commit format level
  previous=$(tail -n 1 deploy/compatibility/releases.txt | cut -d' ' -f1)
  commit=$(git rev-parse --short=8 HEAD)
  format=$(jq -e .format "$state/node.json")
  level=$(grep -oP 'int SUPPORTED = \K[0-9]+' cluster-metadata/src/main/java/io/thalweg/metadata/model/FeatureLevel.java)
  .ci/set-version "$(next_version)-SNAPSHOT"
  echo "$version $commit $format $level" >>deploy/compatibility/releases.txt
  logged fixture deploy/compatibility.sh --fixture "$version"
  sed -i "/^| $previous | \`/a | $version | \`$commit\` | $format | $level |" docs/compatibility.md
  sed -i "/| the latest release |/s/$previous/$version/; s/ | upgrade: they receive no fixes/, $previous&/" docs/SECURITY.md
  sed -i "s/^## $version$/## Unreleased ($(next_version))\n\n&/" CHANGELOG.md
}

step_finish() {
  git merge-base --is-ancestor "$release_ref" "$next_ref" 2>/dev/null ||
    commit_edit "$release_ref" "$next_ref" "release: start $(next_version)" edit_next
  git merge --quiet --ff --no-edit "$next_ref" || fail "resolve the conflicts, commit, and run the command again"
  git push --quiet "${setting[git.remote]}" main ||
    fail "cannot push main" "if the remote has new commits, merge them without a rebase, and run the command again"
}
