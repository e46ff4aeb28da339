# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Starts and stops local clusters.

# The directory of the running cluster, and the processes that run in the background.
cluster=
background=()
# The directory of a second cluster, which runs while the commands go to its standby.
primary=

# The build that checks queues and transactions, and the suffix of their names. A rollback sets both for a second round.
checker=new
round=

first_port=61000

# With --base-port 0, another cluster could take the ports of a broker while it is being upgraded. These ranges are above
# those of the other tests and Linux's ephemeral ports, and descriptor 8 holds a lock on one until the cluster is down.
up_on_reserved_ports() { # BUILD OPTION...
  local port
  for ((port = first_port; port <= 64000; port += 300)); do
    exec 8>"$cache/locks/port-$port"
    flock -n 8 || continue
    if "$1" local up --base-port "$port" "${@:2}" >"$tmp/out" 2>&1; then return 0; fi
    grep -q PORT_IN_USE "$tmp/out" || fail "$1 local up failed:" "$(cat "$tmp/out")"
    "$1" local down >/dev/null 2>&1 || true
    rm -rf "$cluster"
  done
  fail "all port ranges from $first_port to 64299 are in use" "run fewer checks at the same time"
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

down() { # [BUILD]
  quietly "${1:-new}" local down
  cluster=
  exec 8>&-
}

stop_everything() { # EXIT_STATUS
  local log pid own_process=yes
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
  [ -n "$primary" ] || return 0
  cluster=$primary
  primary=
  stop_everything "$1"
}
