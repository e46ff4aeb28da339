# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Runs the command line of the release (old), and that of this build (new).
# A check needs hundreds of commands, and each start of a JVM costs 1.5 s of CPU time, so commands share one JVM per
# class path. Brokers and the load are processes.

# If set, commands run as processes, through their launcher.
own_process=
# If set, the name of the JVM that runs the commands, in place of their build's.
server=

compile_tools() { # HOME FILE...
  quietly "${JAVA_HOME:+$JAVA_HOME/bin/}javac" -J-XX:TieredStopAtLevel=1 -proc:none -cp "$(lib_of "$1")/*" -d "$work/tools" "${@:2}"
}

# The brokers do not run long enough to benefit from the optimizing compiler.
broker_options() { say "-XX:TieredStopAtLevel=1 $quick_tiering ${THALWEG_JAVA_OPTS:-}"; }

# The brokers of `local` inherit the environment of this JVM.
start_command_server() { # NAME HOME [CLASS_PATH]
  mkfifo "$work/$1.calls"
  # A pipe that nobody has open loses what is written to it, so the server inherits it open.
  {
    env -u THALWEG_PROFILE -u THALWEG_BOOTSTRAP THALWEG_JAVA_OPTS="$(broker_options)" \
      "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xlog:disable -Dfile.encoding=UTF-8 \
      "$(headers_of "$2")" \
      -XX:SharedArchiveFile="$(lib_of "$2")/../classes.jsa" -Dthalweg.home="$2" -cp "${3:-$(lib_of "$2")/*}:$work/tools" \
      CommandServer <&7 >"$work/$1.log" 2>&1 &
  } 7<>"$work/$1.calls"
  say $! >"$work/$1.server"
}

stop_command_servers() {
  local file
  for file in "$work"/*.server; do
    [ -f "$file" ] || continue
    # The wait adds the CPU time of this JVM and its brokers to that of the script.
    { kill "$(<"$file")" && wait "$(<"$file")"; } 2>/dev/null || true
    rm "$file"
  done
}

# Prints the output when the command has ended.
call_server() { # NAME COMMAND...
  local call status
  call=$(mktemp -d "$work/call.XXXXXX")
  printf '%s\0' "${THALWEG_BOOTSTRAP:-}" "${profile:-none}" "${@:2}" >"$call/words"
  case "$2 ${3:-}" in produce\ * | 'schema register') cat ;; esac >"$call/in"
  mkfifo "$call/status"
  {
    say "$call" 1<>"$work/$1.calls"
    until read -r -t 30 status; do
      kill -0 "$(<"$work/$1.server")" 2>/dev/null || fail "the command line of the $1 build has crashed:" "$(cat "$work/$1.log")"
    done
  } <>"$call/status"
  cat "$call/out"
  cat "$call/err" >&2
  rm -r "$call"
  # Brokers receive a change of the metadata one after another, and the checks assume the pace of a shell script.
  [[ ${THALWEG_BOOTSTRAP:-} != *,* || ${3:-} =~ ^(describe|get|health|list|status|verify|voters)$ ]] || sleep 0.5
  return "$status"
}

launch() { # BUILD HOME COMMAND...
  local launcher=$2/deploy/bin/thalweg runner=(call_server "${server:-$1}")
  [ -z "$own_process" ] || runner=("$launcher")
  case "$3 ${4:-}" in
    local\ *) THALWEG_JAVA_OPTS=$(broker_options) "${runner[@]}" "${@:3}" --dir "$cluster" ;;
    'backup verify') "${runner[@]}" "${@:3}" ;;
    *) "${runner[@]}" "${@:3}" --timeout "${timeout_seconds}s" ;;
  esac
}

# The user's own profile must not apply to either build.
old() { THALWEG_PROFILE=${profile:-none} launch old "$released" "$@"; }
new() { THALWEG_PROFILE=${profile:-none} launch new "$home" "$@"; }
