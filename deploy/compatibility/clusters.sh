# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Runs the commands of both builds, and starts and stops local clusters.

# The directory of the running cluster, and the processes that run in the background.
cluster=
background=()

# The build that checks queues and transactions, and the suffix of their names. A rollback sets both for a second round.
checker=new
round=

launch() { # LAUNCHER COMMAND...
  case "$2 ${3:-}" in
    # These brokers do not run long enough to benefit from the optimizing compiler.
    local\ *) THALWEG_JAVA_OPTS="-XX:TieredStopAtLevel=1 $quick_tiering ${THALWEG_JAVA_OPTS:-}" "$@" --dir "$cluster" ;;
    'backup verify') "$@" ;;
    *) "$@" --timeout "${timeout_seconds}s" ;;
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
  [ ! -f "$1" ] || { "${@:2}"; return; }
  THALWEG_JAVA_OPTS="-XX:ArchiveClassesAtExit=$1.$$ -Xlog:disable" "${@:2}" || return
  # Another run must never see half an archive.
  [ ! -f "$1.$$" ] || mv -f "$1.$$" "$1"
}

# With --base-port 0, another cluster could take the ports of a broker while it is being upgraded. These ranges are above
# those of the other tests and Linux's ephemeral ports, and descriptor 8 holds a lock on one until the cluster is down.
up_on_reserved_ports() { # BUILD OPTION...
  local port
  for ((port = 61000; port <= 64000; port += 300)); do
    exec 8>"$cache/locks/port-$port"
    flock -n 8 || continue
    if "$1" local up --base-port "$port" "${@:2}" >"$tmp/out" 2>&1; then return 0; fi
    grep -q PORT_IN_USE "$tmp/out" || fail "$1 local up failed:" "$(cat "$tmp/out")"
    "$1" local down >/dev/null 2>&1 || true
    rm -rf "$cluster"
  done
  fail "all port ranges from 61000 to 64299 are in use" "run fewer checks at the same time"
}

# Starts a cluster on free loopback ports. Later commands connect to it, as its administrator if it is secured.
up() { # BUILD NAME BROKERS [OPTION...]
  cluster=$work/$2
  profile=
  unset THALWEG_BOOTSTRAP
  up_on_reserved_ports "$1" --brokers "$3" --output json "${@:4}"
  THALWEG_BOOTSTRAP=$(grep -o '"client":"[^"]*"' "$tmp/out" | cut -d'"' -f4 | paste -sd, -)
  export THALWEG_BOOTSTRAP
  [ ! -d "$cluster/security" ] || profile=$cluster/security/admin.properties
}

down() {
  quietly new local down
  cluster=
  exec 8>&-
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
