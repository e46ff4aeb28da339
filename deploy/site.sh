#!/usr/bin/env bash
# Builds the manual as a static site with navigation and search, in .thalweg/site/html. Needs mdBook 0.5 and git.
# The navigation follows docs/README.md.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

site=.thalweg/site

fail() { echo "error: $1" >&2 && exit 1; }

# Reads Markdown, and prints the targets of its relative links, as paths from the repository's root.
linked_paths() { # DIRECTORY
  local link
  awk '/^ *```/ { code = !code } !code' | { grep -oE '\]\([^):# ]+[)#]' || true; } | while read -r link; do
    link=$1/${link:2:${#link}-3}
    [ -e "$link" ] || fail "$link does not exist; correct the link to it"
    echo "$(git -C "$(dirname "$link")" rev-parse --show-prefix)$(basename "$link")"
  done
}

chapter() { echo "[$(sed -n '1s/^# //p' "$1")]($1)"; } # PAGE

summary() {
  local line page
  chapter README.md
  chapter docs/README.md
  sed -n '/^## /,$p' docs/README.md | while read -r line; do
    [[ $line != '## '* ]] || printf '\n%s\n\n' "${line#\#}"
    linked_paths docs <<<"$line" | while read -r page; do echo "- $(chapter "$page")"; done
  done
}

# A directory gets a list of its files, which a static server does not provide.
publish() { # PATH
  git ls-files -- "$1" | tar -c -T - | tar -x -C $site/src
  [ -d "$1" ] || return 0
  {
    echo "<!doctype html><title>$1</title><h1>$1</h1><ul>"
    git -C "$1" ls-files | sed 's|.*|<li><a href="&">&</a>|'
  } >"$site/src/$1/index.html"
}

[ $# = 0 ] || fail "this script takes no arguments"
command -v mdbook >/dev/null || fail "mdbook is not on the PATH; install it with Cargo, Homebrew or conda-forge"
rm -rf $site
mkdir -p $site/src
summary >$site/src/SUMMARY.md
git ls-files '*.md' | while read -r page; do
  grep -qF "($page)" $site/src/SUMMARY.md || fail "$page is missing from the navigation; add it to docs/README.md"
  echo "$page"
  linked_paths "$(dirname "$page")" <"$page"
done | sort -u | while read -r path; do publish "$path"; done

cat >$site/book.toml <<'TOML'
[book]
title = "Thalweg"

[build]
build-dir = "html"
create-missing = false
# They would rename README.md, but not the links to it.
use-default-preprocessors = false

[output.html]
no-section-label = true
smart-punctuation = false
print.enable = false
search.use-boolean-and = true
TOML
mdbook build $site
echo "open $PWD/$site/html/index.html"
