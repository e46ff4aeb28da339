# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Runs steps, reports their results, and ends the script at the first failure.

say() { printf '%s\n' "$*"; }

passed() { say "$release: $*"; }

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

# Repeats a command until it succeeds, for a minute at most.
await() { # WHAT COMMAND...
  local deadline=$((SECONDS + 60))
  until "${@:2}"; do
    [ "$SECONDS" -lt "$deadline" ] || fail "timed out waiting until $1"
    sleep 0.2
  done
}

# Repeats a command until it prints the expected text, for a minute at most.
await_output() { # WHAT EXPECTED COMMAND...
  local actual deadline=$((SECONDS + 60))
  until actual=$("${@:3}" 2>"$tmp/err") && [ "$actual" = "$2" ]; do
    [ "$SECONDS" -lt "$deadline" ] || fail "unexpected $1: expected '$2', but got '$actual'" "$(cat "$tmp/err")"
    sleep 0.2
  done
}

# Runs independent steps at the same time, each with its own $tmp. Most of a step is the start of JVMs, one at a time.
together() { # FUNCTION...
  local step pid pids=() status=0
  for step in "$@"; do
    (tmp=$(mktemp -d "$work/$step.XXXXXX"); "$step") &
    pids+=($!)
  done
  background=("${pids[@]}")
  for pid in "${pids[@]}"; do wait "$pid" || status=$?; done
  background=()
  [ "$status" -eq 0 ] || exit "$status"
}
