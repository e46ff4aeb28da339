# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Runs the commands of both builds, and starts and stops local clusters.

# The directory of the running cluster, and the processes that run in the background.
cluster=
background=()

# Clients get a minute to connect, because a busy machine is not an incompatibility.
launch() { # LAUNCHER COMMAND...
  case "$2 ${3:-}" in
    local\ *) "$@" --dir "$cluster" ;;
    'backup verify') "$@" ;;
    *) "$@" --timeout 1m ;;
  esac
}

# The command line of the release, and that of this build. The user's own profile must not apply to either.
old() {
  if since 0.2.0; then local -x THALWEG_PROFILE=${profile:-none}; fi
  launch "$released/deploy/bin/thalweg" "$@"
}
new() { THALWEG_PROFILE=${profile:-none} launch "$home/deploy/bin/thalweg" "$@"; }

# Runs a command and archives the classes that it loads, which halves the start time of later commands.
archiving() { # FILE COMMAND...
  rm -f "$1"
  THALWEG_JAVA_OPTS="-XX:ArchiveClassesAtExit=$1 -Xlog:disable" "${@:2}"
}

# Starts a cluster on free loopback ports. Later commands connect to it, as its administrator if it is secured.
up() { # BUILD NAME BROKERS [OPTION...]
  cluster=$work/$2
  profile=
  unset THALWEG_BOOTSTRAP
  quietly "$1" local up --brokers "$3" --base-port 0 --output json "${@:4}"
  THALWEG_BOOTSTRAP=$(grep -o '"client":"[^"]*"' "$tmp/out" | cut -d'"' -f4 | paste -sd, -)
  export THALWEG_BOOTSTRAP
  [ ! -d "$cluster/security" ] || profile=$cluster/security/admin.properties
}

down() {
  quietly new local down
  cluster=
}

stop_everything() { # EXIT_STATUS
  local log pid
  for pid in ${background[@]+"${background[@]}"}; do kill "$pid" 2>/dev/null || true; done
  [ -n "$cluster" ] || return 0
  touch "$work/enough"
  stop_applications
  if [ "$1" -ne 0 ]; then
    for log in "$cluster"/broker-*/server.log "$cluster"/*.log; do
      [ ! -f "$log" ] || { say "--- the end of $log"; tail -n 20 "$log"; } >&2
    done
  fi
  # The release can stop its brokers even if this build is broken.
  { new local down || old local down; } >"$work/down" 2>&1 || cat "$work/down" >&2
}
