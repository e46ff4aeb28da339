#!/usr/bin/env bash
# What the scripts of this directory share. Sourced, not run.

checkout=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../..")

fail() {
  printf 'FAILED: %s\n' "$*" >&2
  exit 1
}

step() { printf '==> %s\n' "$*"; }

# Prints the path of the newest package that matches.
package() { # PATTERN
  # shellcheck disable=SC2012,SC2086  # the pattern is meant to expand
  ls -t "$checkout"/deploy/package/target/$1 2>/dev/null | head -n 1 | grep . ||
    fail "there is no $1; run mvn package -DskipTests -Pdist"
}

# Prints the Nth bash block below a heading of the manual, without indentation.
documented() { # PAGE HEADING N
  awk -v heading="## $2" -v wanted="$3" '
    { sub(/^ +/, "") }
    /^## / { below = $0 == heading }
    /^```/ { inside = below && $0 == "```bash" && ++count == wanted; next }
    inside' "$checkout/docs/operations/$1" | grep . || fail "$1 has no block $3 below '$2'"
}

# Runs a command that must end with this exit code and print this text.
expect() { # CODE TEXT COMMAND...
  local output code=0
  output=$("${@:3}" 2>&1) || code=$?
  [ "$code" = "$1" ] && [[ $output == *"$2"* ]] ||
    fail "${*:3}"$'\n'"expected exit code $1 and '$2', but got $code and:"$'\n'"$output"
}

await() { # SECONDS COMMAND...
  local deadline=$((SECONDS + $1)) output
  until output=$("${@:2}" 2>&1); do
    [ $SECONDS -lt $deadline ] || fail "${*:2} did not succeed within $1 seconds:"$'\n'"$output"
    sleep 1
  done
}
