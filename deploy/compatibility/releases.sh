# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Reads releases.txt, and selects the release that the checks run against.

release_table() { grep -v '^#' "$home/deploy/compatibility/releases.txt"; }

latest_release() { release_table | awk 'END { print $1 }'; }

# Prints the full commit id of a version or of an abbreviated commit.
commit_of() { # RELEASE
  local listed
  listed=$(release_table | awk -v version="$1" '$1 == version { print $2 }')
  git -C "$home" rev-parse --verify --quiet "${listed:-$1}^{commit}" ||
    fail "$1 is neither a release nor a commit in this clone" "the latest release is $(latest_release)" \
      "a shallow clone needs: git fetch --unshallow"
}

# Sets release (its name), commit and released (its build).
select_release() { # RELEASE
  local latest
  commit=$(commit_of "$1")
  latest=$(commit_of "$(latest_release)")
  git -C "$home" merge-base --is-ancestor "$latest" "$commit" ||
    fail "$1 is older than the latest release, $(latest_release)" "ReleasedDataIT checks the stored data of older releases"
  release=$1
  released=$(release_directory "$commit")
}

# Prints the data directory format of the selected release; nothing for a commit that is not in the table.
released_format() { release_table | awk -v commit="$commit" 'index(commit, $2) == 1 { print $3 }'; }
