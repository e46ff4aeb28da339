#!/usr/bin/env bash
# Writes the changelog that a Debian package must contain, if gzip and GNU date are available. Maven runs this script.
#   changelog.sh VERSION TIME MAINTAINER FILE
set -euo pipefail

command -v gzip >/dev/null && date=$(LC_ALL=C date -uR --date "$2" 2>/dev/null) || exit 0
gzip -9n >"$4" <<END
thalweg (${1/-SNAPSHOT/~snapshot}) unstable; urgency=medium

  * The changes are in /usr/share/doc/thalweg/CHANGELOG.md.

 -- $3  $date
END
