# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Runs the programs in applications/, which do what the command line cannot. They are compiled for the release.

transaction_timeout_seconds=1800
# If set, the programs run on this class path instead of that of the release.
application_classpath=

compile_applications() {
  quietly "${JAVA_HOME:+$JAVA_HOME/bin/}javac" -J-XX:TieredStopAtLevel=1 -proc:none -cp "$(lib_of "$released")/*" \
    -d "$work/classes" "$home"/deploy/compatibility/applications/*.java
}

exec_application() { # CLASS ARGUMENT...
  exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xlog:disable \
    "$(headers_of "$released")" \
    -XX:SharedArchiveFile="$(lib_of "$released")/../classes.jsa" \
    -cp "${application_classpath:-$(lib_of "$released")/*}:$work/classes" \
    -Dtimeout="$timeout_seconds" -Dtransaction.timeout="$transaction_timeout_seconds" -Dround="$round" \
    -Dcluster="$cluster" -Dbootstrap="$THALWEG_BOOTSTRAP" -Dkafka="$(kafka_bootstrap)" "$@"
}

application() { (exec_application "$@"); }

# Returns when the program has reached Cluster.awaitFinish. Its output goes to $cluster/CLASS.out.
start_application() { # CLASS ARGUMENT...
  exec_application "$@" >"$cluster/$1.out" 2>"$cluster/$1.log" &
  say $! >"$cluster/$1.pid"
  await "$1 has started" application_is_waiting "$1"
}

application_is_waiting() { # CLASS
  kill -0 "$(cat "$cluster/$1.pid")" 2>/dev/null || fail "$1 has exited"
  [ -e "$cluster/$1.waiting" ]
}

finish_application() { # CLASS
  rm "$cluster/$1.waiting"
  wait "$(cat "$cluster/$1.pid")" || fail "$1 exited with $?"
  rm "$cluster/$1".{pid,log}
}

stop_applications() {
  local file
  for file in "$cluster"/*.pid; do
    [ ! -f "$file" ] || kill "$(cat "$file")" 2>/dev/null || true
  done
}
