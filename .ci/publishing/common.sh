# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Errors, logs, waiting and digests.

fail() {
  printf 'publish: %s\n' "$@" >&2
  exit 1
}

problems=()
problem() { problems+=("$1"); }

report_problems() {
  [ "${#problems[@]}" -gt 0 ] || return 0
  echo "publish: correct the following, and run the command again (see docs/testing.md#releasing):" >&2
  printf '  - %s\n' "${problems[@]}" >&2
  exit 1
}

has() { type -P "$1" >/dev/null; }

source_version() { sed -n 's|.*<revision>\([0-9.]*\).*</revision>|\1|p' pom.xml; }

# Shows the output of a program only if it fails.
logged() { # NAME PROGRAM...
  "${@:2}" </dev/null >"$state/$1.log" 2>&1 || fail "$1 failed; the end of $state/$1.log:" "$(tail -n 40 "$state/$1.log")"
}

await() { # SECONDS DESCRIPTION COMMAND...
  local deadline=$((SECONDS + $1)) pause=0
  until "${@:3}"; do
    [ $SECONDS -lt $deadline ] || fail "waited $1 seconds for $2; run the command again to wait longer"
    sleep $((pause < 20 ? ++pause : pause))
  done
}

digest() { sha256sum | sed 's/ .*//; s/^/sha256:/'; }

checksums() { (cd "$1" && find . -type f -printf '%P\n' | LC_ALL=C sort | xargs -d '\n' sha256sum); } # DIRECTORY

http() { curl --silent --show-error --connect-timeout 30 --speed-limit 1 --speed-time 300 "$@"; }

download() { http --retry 5 --fail --location --create-dirs --output "$2" "$1" || fail "cannot download $1"; } # URL FILE

# Passes the content of a URL to a command, unless the server reports that there is none.
if_present() { # URL COMMAND...
  local status
  status=$(http --retry 5 --location --output "$state/response" --write-out '%{http_code}' "$1") || fail "cannot reach $1"
  case $status in
    200) "${@:2}" <"$state/response" ;;
    404) ;;
    403) fail "$1 is forbidden; make it public, and allow listing, without which a bucket does not report an absent file" ;;
    *) fail "$1 responds with the status $status instead of 200 or 404" ;;
  esac
}
