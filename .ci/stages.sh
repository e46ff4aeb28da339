# shellcheck shell=bash disable=SC2154  # The caller sets script and logs.
# Runs the stages of .ci/run or .ci/release, and reports the wall and CPU time of each.
# The caller sets `script` to its path and `logs` to a directory, declares its stages, and passes `--stage NAME` to execute_stage.

stages=() started=() lanes=() idle_lanes=()
declare -A command_of

stage() { # NAME COMMAND...
  stages+=("$1")
  command_of[$1]=$(printf '%q ' "${@:2}")
}

execute_stage() { # NAME
  stage=$1
  eval "${command_of[$stage]}"
}

require_stages() { # NAME...
  local name
  for name; do
    if [ -z "${command_of[$name]:-}" ]; then
      echo "unknown stage '$name'; the stages are: ${stages[*]}" >&2
      exit 2
    fi
  done
}

has_passed() { [ -f "$logs/$1.passed" ]; } # NAME

run_stage() { # NAME NICENESS
  local prefix=(nice -n "$2") TIMEFORMAT='%0R %0U %0S'
  # tini adopts the brokers that `local up` detaches, so that their CPU time is counted.
  # It starts a new process group, to which -g forwards signals.
  ! command -v tini >/dev/null || prefix+=(tini -s -g --)
  echo "==> $1: started at $SECONDS s"
  if { time "${prefix[@]}" bash "$script" --stage "$1" </dev/null >"$logs/$1.log" 2>&1; } 2>"$logs/$1.time"; then
    touch "$logs/$1.passed"
    grep -aE 'Tests run:.*Skipped: [0-9]+$|^skipped: ' "$logs/$1.log" || true
    echo "==> $1: passed at $SECONDS s"
  else
    echo "==> $1: FAILED at $SECONDS s; the end of $logs/$1.log:"
    tail -n 200 "$logs/$1.log"
  fi
}

start_lane() { # NICENESS NAME...
  local name
  mkdir -p "$logs"
  for name in "${@:2}"; do rm -f "$logs/$name".{passed,time,log}; done
  started+=("${@:2}")
  trap stop_lanes EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM
  # Job control gives the lane a process group, and keeps it from ignoring SIGINT.
  set -m
  for name in "${@:2}"; do run_stage "$name" "$1"; done &
  set +m
}

# Runs stages one after another in the background, and continues after a failure.
lane() { # NAME...
  start_lane 0 "$@"
  lanes+=($!)
}

# A lane for work without timeouts. It gets the CPU time that other lanes leave, and await_lanes does not wait for it.
idle_lane() { # NAME...
  start_lane 19 "$@"
  idle_lanes+=($!)
}

await_lanes() {
  [ "${#lanes[@]}" = 0 ] || wait "${lanes[@]}" || true
  lanes=()
}

# Runs a stage that all later ones need.
first() { # NAME
  lane "$1"
  await_lanes
  has_passed "$1" || finish
}

stop_lanes() {
  local pid
  for pid in "${lanes[@]}" "${idle_lanes[@]}"; do kill -- "-$pid" 2>/dev/null || true; done
}

# Prints the wall and CPU seconds of a stage's last run.
seconds_of() { # NAME
  tail -n 1 "$logs/$1.time" 2>/dev/null | awk '/^[0-9 ]+$/ { wall = $1; cpu = $2 + $3 } END { print wall + 0, cpu + 0 }' || true
}

# Waits for all lanes, and prints the table of stages. Exits unless every stage has passed.
finish() {
  local name wall cpu result total=0 status=0
  lanes+=("${idle_lanes[@]}") idle_lanes=()
  await_lanes
  printf '\n%-28s %8s %8s\n' stage 'wall, s' 'CPU, s'
  for name in "${started[@]}"; do
    read -r wall cpu < <(seconds_of "$name")
    if has_passed "$name"; then result=passed; else result=FAILED status=1; fi
    printf '%-28s %8d %8d  %s\n' "$name" "$wall" "$cpu" "$result"
    total=$((total + cpu))
  done
  printf '%-28s %8d %8d\n' total "$SECONDS" "$total"
  [ "$status" = 0 ] || exit "$status"
}

# Warns of each stage whose CPU time exceeds the recorded one by a quarter, and by at least 20 seconds.
compare_costs() { # FILE
  local name cpu recorded
  for name in "${started[@]}"; do
    read -r _ cpu < <(seconds_of "$name")
    recorded=$(awk -v name="$name" '$1 == name { print $2 }' "$1")
    if ((4 * cpu > 5 * ${recorded:-0} && cpu >= ${recorded:-0} + 20)); then
      echo "warning: $name took $cpu CPU seconds, but $1 records ${recorded:-none}. Make it cheaper, or run $script --record."
    fi
  done
}

# Stores the CPU time of each stage whose last run has passed, and keeps the other figures.
record_costs() { # FILE
  local name cpu table
  table=$(grep '^#' "$1" || true)
  for name in "${stages[@]}"; do
    cpu=$(awk -v name="$name" '$1 == name { print $2 }' "$1")
    ! has_passed "$name" || read -r _ cpu < <(seconds_of "$name")
    [ -z "$cpu" ] || table+=$(printf '\n%-28s %5d' "$name" "$cpu")
  done
  echo "$table" >"$1"
}
