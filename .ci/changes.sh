# shellcheck shell=bash disable=SC2034  # The caller uses releases.
# Finds what has changed since a base commit, including uncommitted work. The base is the latest release at first.

mapfile -t releases < <(awk '!/^#/ { print $1 }' deploy/compatibility/releases.txt)
base=$(awk 'END { print $2 }' deploy/compatibility/releases.txt)

# Without the release's commit, as in a shallow clone, every file counts as changed.
git cat-file -e "$base" 2>/dev/null || base=$(git hash-object -t tree /dev/null)

# Moves the base to where this branch left origin/main. A commit of main is its own merge base, which would leave
# nothing to check. It is compared with the commit in .ci/passed instead.
use_merge_base() {
  local commit
  commit=$(git merge-base HEAD origin/main 2>/dev/null) && [ "$commit" != "$(git rev-parse HEAD)" ] ||
    commit=$(grep -sv '^#' .ci/passed) || return 0
  ! git merge-base --is-ancestor "$commit" HEAD 2>/dev/null || base=$commit
}

# Leaves out the files that have only moved.
changed_files() { # PATHSPEC...
  git diff --name-only --find-renames=100% --diff-filter=r "$base" -- "$@"
  git ls-files --others --exclude-standard -- "$@"
}

# Ignores the lines that each release changes: the project's version and the time of its build.
has_changed() { # PATHSPEC...
  local versions patch
  versions=$({ git show "$base:pom.xml" 2>/dev/null; cat pom.xml; } | sed -n 's|.*<revision>\(.*\)</revision>|\1|p' | paste -sd'|' -)
  # If git fails, as before 2.30, the paths count as changed.
  patch=$(git diff -U0 "$base" -I 'build\.outputTimestamp>' \
    -I "(<revision>|^  <version>|\"version\": \"|^version: |^appVersion: |newTag: |thalweg/thalweg:)($versions)" -- "$@") || return 0
  grep -qE '^(@@|Binary|(new|deleted) file|new mode|rename)' <<<"$patch" || [ -n "$(git ls-files --others --exclude-standard -- "$@")" ]
}

# Whether a line of the root pom that matches has changed.
has_changed_setting() { [ -n "$(git diff --name-only -G "$1" "$base" -- pom.xml)" ]; } # REGEX

java_names() { sed -n 's|.*/\(.*\)\.java$|\1|p' | sort -u; }

# Reads paths, and prints a regular expression for the Java files of those names. A command line cannot hold all names.
java_files_regex() {
  java_names |
    awk '{ names = names (NR > 1 ? "|" : "") $0 } END { print ".*/(" (NR > 2000 ? ".*" : names) ")[.]java" }'
}

# The same for the Java files of other names, as many as fit. Error Prone's regular expressions cannot negate.
other_java_files_regex() {
  java_names | comm -13 - <(git ls-files '*.java' | java_names) |
    awk 'NR <= 8000 { names = names (NR > 1 ? "|" : "") $0 } END { print ".*/(" names ")[.]java" }'
}

# Prints the main sources that name a changed main class. A new @Nullable in that class can make them wrong.
dependent_sources() {
  local classes
  classes=$(changed_files '*/src/main/*.java' | sed 's|.*/||; s|\.java$||')
  [ -z "$classes" ] || git grep -lwF --untracked -f - -- '*/src/main/*.java' <<<"$classes" || true
}

# Prints FILE:LINE for each new or changed line of Java.
changed_lines() {
  git diff -U0 --find-renames --no-prefix "$base" -- '*.java' | awk '
    /^\+\+\+ / { file = $2 }
    /^@@ / { count = split(substr($3, 2), at, ",") > 1 ? at[2] : 1; while (count--) print file ":" at[1] + count }'
  git ls-files -z --others --exclude-standard -- '*.java' | xargs -0r awk '{ print FILENAME ":" FNR }'
}

# Fails for each warning of the compiler, except those that the pom's recent checks report for unchanged lines.
reject_warnings() { # MAVEN_OUTPUT
  awk -v root="$(pwd -P)/" -v recent="$(grep '<thalweg.errorprone.recent>' pom.xml)" '
    FILENAME != ARGV[2] { changed[root $0]; next }
    sub(/^\[WARNING\] /, "") && match($0, /\.java:\[[0-9]+/) {
      place = substr($0, 1, RSTART + 5) substr($0, RSTART + 7, RLENGTH - 7)
      check = match($0, /\] \[[A-Za-z]+\]/) ? substr($0, RSTART + 3, RLENGTH - 4) : ""
      if (place in changed || !index(recent, "-Xep:" check ":")) { print "lint: " $0; found = 1 }
    }
    END { exit found }' <(changed_lines) "$1"
}
