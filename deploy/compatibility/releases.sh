# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Reads releases.txt, and selects the release that the checks run against.

release_table() { grep -v '^#' "$home/deploy/compatibility/releases.txt"; }

released_versions() { release_table | cut -d' ' -f1; }

# Prints the full commit id of a version or of an abbreviated commit.
commit_of() { # RELEASE
  local listed
  listed=$(release_table | awk -v version="$1" '$1 == version { print $2 }')
  git -C "$home" rev-parse --verify --quiet "${listed:-$1}^{commit}" ||
    fail "$1 is neither a release nor a commit in this clone" "releases: $(released_versions | paste -sd' ' -)" \
      "a shallow clone needs: git fetch --unshallow"
}

# Sets release (its name), commit, released (its build), contained (the versions in its history), work (the directory for its
# clusters and results) and tmp (the directory for files that only the current step needs).
select_release() { # RELEASE
  local version listed
  release=
  commit=$(commit_of "$1")
  contained=
  for version in $(released_versions); do
    listed=$(commit_of "$version")
    if git -C "$home" merge-base --is-ancestor "$listed" "$commit"; then contained+=" $version "; fi
  done
  release=$1
  released=$(release_directory "$commit")
  work=$scratch/$commit
  rm -rf "$work"
  mkdir "$work"
  tmp=$work
}

# Succeeds if the selected release has the features of a version.
since() { [[ $contained = *" $1 "* ]]; }

# Prints the data directory format of the selected release; nothing for a commit that is not in the table.
released_format() { release_table | awk -v commit="$commit" 'index(commit, $2) == 1 { print $3 }'; }
