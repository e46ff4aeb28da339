# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Runs steps, reports their results, and ends the script at the first failure.

# How long a check waits. A busy machine is not an incompatibility.
timeout_seconds=180

say() { printf '%s\n' "$*"; }

passed() { say "$release, $SECONDS s: $*"; }

fail() {
  printf 'compatibility: %s\n' "${release:+$release: }$1" "${@:2}" >&2
  exit 1
}

# Runs a command and shows its output only if it fails. The output stays in $tmp/out.
quietly() { "$@" >"$tmp/out" 2>&1 || fail "$* exited with $?:" "$(cat "$tmp/out")"; }

# Compares two files, or two directories.
same() { # WHAT EXPECTED ACTUAL
  diff -r "$2" "$3" >"$tmp/diff" 2>&1 || fail "unexpected $1 (< expected, > actual):" "$(head -n 10 "$tmp/diff")"
}

equal() { # WHAT EXPECTED ACTUAL
  [ "$2" = "$3" ] || fail "unexpected $1: expected '$2', but got '$3'"
}

# Repeats a command until it succeeds.
await() { # WHAT COMMAND...
  local deadline=$((SECONDS + timeout_seconds))
  until "${@:2}"; do
    [ "$SECONDS" -lt "$deadline" ] || fail "timed out waiting until $1"
    sleep 1
  done
}

# Repeats a command until it prints the expected text.
await_output() { # WHAT EXPECTED COMMAND...
  local actual deadline=$((SECONDS + timeout_seconds))
  until actual=$("${@:3}" 2>"$tmp/err") && [ "$actual" = "$2" ]; do
    [ "$SECONDS" -lt "$deadline" ] || fail "unexpected $1: expected '$2', but got '$actual'" "$(cat "$tmp/err")"
    sleep 1
  done
}

# Runs independent steps at the same time, each with its own $tmp.
together() { # FUNCTION...
  local step pid pids=() status=0 others=${#background[@]}
  for step in "$@"; do
    (tmp=$(mktemp -d "$work/$step.XXXXXX"); "$step") &
    pids+=($!)
  done
  background+=("${pids[@]}")
  for pid in "${pids[@]}"; do wait "$pid" || status=$?; done
  background=("${background[@]:0:others}")
  [ "$status" -eq 0 ] || exit "$status"
}
