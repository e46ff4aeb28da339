# shellcheck shell=bash disable=SC2034  # The caller uses releases.
# Finds what has changed since the latest release, including uncommitted work.

mapfile -t releases < <(awk '!/^#/ { print $1 }' deploy/compatibility/releases.txt)
released_commit=$(awk 'END { print $2 }' deploy/compatibility/releases.txt)

# Without the release's commit, as in a shallow clone, every file counts as changed.
git cat-file -e "$released_commit" 2>/dev/null || released_commit=$(git hash-object -t tree /dev/null)

changed_files() { # PATHSPEC...
  git diff --name-only --no-renames "$released_commit" -- "$@"
  git ls-files --others --exclude-standard -- "$@"
}

# Ignores the lines that each release changes: the project's version and the time of its build.
has_changed() { # PATHSPEC...
  local versions patch
  versions=$({ git show "$released_commit:pom.xml" 2>/dev/null; cat pom.xml; } | sed -n 's|.*<revision>\(.*\)</revision>|\1|p' | paste -sd'|' -)
  # If git fails, as before 2.30, the paths count as changed.
  patch=$(git diff -U0 "$released_commit" -I 'build\.outputTimestamp>' \
    -I "(<revision>|^  <version>|\"version\": \"|^version: |^appVersion: |newTag: |thalweg/thalweg:)($versions)" -- "$@") || return 0
  grep -qE '^(@@|Binary|(new|deleted) file|new mode|rename)' <<<"$patch" || [ -n "$(git ls-files --others --exclude-standard -- "$@")" ]
}

# Whether a line of the root pom that matches has changed.
has_changed_setting() { [ -n "$(git diff --name-only -G "$1" "$released_commit" -- pom.xml)" ]; } # REGEX

# Reads paths, and prints a regular expression for the Java files of those names. A command line cannot hold all names.
java_files_regex() {
  sed -n 's|.*/\(.*\)\.java$|\1|p' | sort -u |
    awk '{ names = names (NR > 1 ? "|" : "") $0 } END { print ".*/(" (NR > 2000 ? ".*" : names) ")[.]java" }'
}

# Prints the main sources that name a changed main class. A new @Nullable in that class can make them wrong.
dependent_sources() {
  local classes
  classes=$(changed_files '*/src/main/*.java' | sed 's|.*/||; s|\.java$||')
  [ -z "$classes" ] || git grep -lwF --untracked -f - -- '*/src/main/*.java' <<<"$classes" || true
}
