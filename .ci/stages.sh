# shellcheck shell=bash disable=SC2154  # The caller sets script and logs.
# Runs the stages of .ci/run or .ci/release from a queue, and reports the wall and CPU time of each.
# The caller sets `script` to its path and `logs` to a directory, declares its stages, and passes `--stage NAME` to execute_stage.

stages=()
# In hundredths of a second: what a broker needs until it has caught up, at 2 GHz.
start_cpu_ticks=900
declare -A load_of needs_of command_of pid_of status_of watched_cgroup_of favored

# Declares a stage. Stages start in this order, as soon as their load fits.
#   LOAD     the stage's average CPU use, in percent of one CPU; `alone`; or `idle` for work without timeouts,
#            which runs at the lowest priority and uses the time that other stages spend waiting
#   NEEDS    the stages that must pass first if they are selected, separated by commas; or `-`
stage() { # NAME LOAD NEEDS COMMAND...
  stages+=("$1")
  load_of[$1]=$2
  needs_of[$1]=${3//,/ }
  command_of[$1]=$(printf '%q ' "${@:4}")
}

execute_stage() { # NAME
  stage=$1
  eval "${command_of[$stage]}"
}

require_stages() { # NAME...
  local name
  for name; do
    if [ -z "${load_of[$name]:-}" ]; then
      echo "unknown stage '$name'; the stages are: ${stages[*]}" >&2
      exit 2
    fi
  done
}

# Prints the directory of a stage's cgroup, below that of this process. Fails without access to cgroup v1.
cgroup_of() { # NAME
  local parent
  parent=/sys/fs/cgroup/cpu$(awk -F: '$2 ~ /(^|,)cpu(,|$)/ { print $3 }' "/proc/$$/cgroup" 2>/dev/null || true)
  [ -w "$parent/cpu.shares" ] && echo "$parent/thalweg-ci-$$-$1"
}

# Gives this subshell the CPU share of a stage's load. Otherwise a stage with many threads starves the one beside it.
reserve_cpu() { # NAME
  local cgroup load=${load_of[$1]/idle/1}
  [ "$load" != alone ] && cgroup=$(cgroup_of "$1") && mkdir -p "$cgroup/starting" &&
    echo 10240 >"$cgroup/starting/cpu.shares" && echo $((10 * load)) >"$cgroup/cpu.shares" && echo "$BASHPID" >"$cgroup/cgroup.procs"
}

release_cpu() { # NAME
  local cgroup
  cgroup=$(cgroup_of "$1") && rmdir "$cgroup/starting" "$cgroup" 2>/dev/null || true
}

# Lets a JVM compile and collect before the other threads of its stage run. Otherwise a load that saturates the CPUs
# starves the compiler, and stays in the interpreter, where it needs many times the CPU time.
favor_service_threads() { # PID
  local task name
  for task in "/proc/$1/task"/*; do
    read -r name <"$task/comm" || continue
    case $name in 'C1 Compiler'* | 'GC Thread'* | 'VM Thread') renice -15 -p "${task##*/}" >/dev/null || true ;; esac
  done
}

# Gives the JVMs of a stage the weight of ten threads for their first seconds of CPU time, within the stage's share.
# A JVM starts on one thread. Beside the many threads of a test's load, a broker would need half a minute for that.
favor_starting_jvms() { # CGROUP
  local from to pid stat
  [ -d "$1/starting" ] || return 0
  for from in "$1" "$1/starting"; do
    while read -r pid; do
      read -ra stat <"/proc/$pid/stat" || continue
      to=$1
      if [ "${stat[1]}" = '(java)' ] && ((stat[13] + stat[14] < start_cpu_ticks)); then to+=/starting; fi
      [ "$to" = "$from" ] || echo "$pid" >"$to/cgroup.procs" || true
      # The threads exist after half a second of CPU time. Field 21 is the start time, because process ids are reused.
      if [ "${stat[1]}" = '(java)' ] && ((stat[13] + stat[14] >= 50)) && [ "${favored[$pid]:-}" != "${stat[21]}" ]; then
        favored[$pid]=${stat[21]}
        favor_service_threads "$pid"
      fi
    done <"$from/cgroup.procs" 2>/dev/null
  done
}

start_stage() { # NAME
  local prefix=() TIMEFORMAT='%0R %0U %0S'
  [ "${load_of[$1]}" != idle ] || prefix+=(nice -n 19)
  # tini adopts the brokers that `local up` detaches, so that their CPU time is counted.
  # It starts a new process group, to which -g forwards signals.
  ! command -v tini >/dev/null || prefix+=(tini -s -g --)
  echo "==> $1: started at $SECONDS s"
  rm -f "$logs/$1.passed"
  # Job control gives the stage a process group, and keeps it from ignoring SIGINT.
  set -m
  (
    set +e
    reserve_cpu "$1"
    time "${prefix[@]}" bash "$script" --stage "$1" </dev/null >"$logs/$1.log" 2>&1
  ) 2>"$logs/$1.time" &
  pid_of[$1]=$!
  watched_cgroup_of[$1]=$(cgroup_of "$1") || true
  set +m
}

finish_stage() { # NAME
  if wait "${pid_of[$1]}"; then
    status_of[$1]=passed
    touch "$logs/$1.passed"
    grep -aE 'Tests run:.*Skipped: [0-9]+$|^skipped: ' "$logs/$1.log" || true
  else
    status_of[$1]=FAILED
  fi
  unset "pid_of[$1]"
  release_cpu "$1"
  echo "==> $1: ${status_of[$1]} at $SECONDS s"
}

fits() { # NAME CPUS
  local name idle=0 used=0 load=${load_of[$1]} capacity=${CI_LOAD:-$((100 * $2))}
  for name in "${!pid_of[@]}"; do
    case ${load_of[$name]} in
      idle) idle=$((idle + 1)) ;;
      alone) used=$((used + capacity + 1)) ;;
      *) used=$((used + load_of[$name])) ;;
    esac
  done
  case $load in
    idle) ((idle < $2)) ;;
    alone) ((used == 0)) ;;
    *) ((used == 0 || used + load <= capacity)) ;;
  esac
}

start_if_ready() { # NAME CPUS
  local need
  for need in ${needs_of[$1]}; do
    case ${status_of[$need]:-passed} in
      passed) ;;
      waiting | running) return 0 ;;
      *) status_of[$1]="not run: needs $need" && return ;;
    esac
  done
  if fits "$@"; then
    status_of[$1]=running
    start_stage "$1"
  fi
}

report_failures() { # NAME...
  local name
  for name; do
    [ "${status_of[$name]}" = FAILED ] || continue
    echo "==> $name: FAILED; the end of $logs/$name.log:"
    tail -n 200 "$logs/$name.log"
  done
}

stop_stages() {
  local name
  [ "${#pid_of[@]}" = 0 ] || report_failures "${!status_of[@]}"
  for name in "${!pid_of[@]}"; do
    kill -- "-${pid_of[$name]}" 2>/dev/null || true
    echo "==> $name: interrupted; the end of $logs/$name.log:"
    tail -n 10 "$logs/$name.log"
  done
  # A cgroup can be removed only after its processes have ended.
  for name in "${!pid_of[@]}"; do sleep 1 && release_cpu "$name"; done
}

report_stages() { # NAME...
  local name wall user system total=0 status=0
  report_failures "$@"
  printf '\n%-28s %8s %8s\n' stage 'wall, s' 'CPU, s'
  for name; do
    wall=0 user=0 system=0
    [[ ${status_of[$name]} = 'not run'* ]] || read -r wall user system < <(tail -n 1 "$logs/$name.time") || true
    printf '%-28s %8d %8d  %s\n' "$name" "$((wall))" $((user + system)) "${status_of[$name]}"
    total=$((total + user + system))
    [ "${status_of[$name]}" = passed ] || status=1
  done
  printf '%-28s %8d %8d\n' total "$SECONDS" "$total"
  return "$status"
}

# A failure stops only the stages that need the failed one. Fails unless every stage passes.
run_stages() { # NAME...
  local name cpus seen=
  cpus=$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)
  mkdir -p "$logs"
  echo "==> the logs are in $PWD/$logs"
  trap stop_stages EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM
  for name; do status_of[$name]=waiting; done
  while [[ " ${status_of[*]} " =~ \ (waiting|running)\  ]]; do
    for name in "${!pid_of[@]}"; do
      favor_starting_jvms "${watched_cgroup_of[$name]}"
      kill -0 "${pid_of[$name]}" 2>/dev/null || finish_stage "$name"
    done
    if [ "${status_of[*]}" = "$seen" ]; then
      sleep 0.5
    else
      seen=${status_of[*]}
      for name; do
        [ "${status_of[$name]}" != waiting ] || start_if_ready "$name" "$cpus"
      done
    fi
  done
  report_stages "$@"
}
