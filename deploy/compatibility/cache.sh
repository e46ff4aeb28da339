# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# The cache that all clones of a user share, and the locks that let several runs use it at the same time.

cache=${XDG_CACHE_HOME:-$HOME/.cache}/thalweg

# Raise this number when build_release leaves different files.
cache_layout=1

# A class archive works only with the JVM that wrote it, so each JDK has its own builds.
jdk_key=$(for jdk in "${JAVA_HOME:-}" "${THALWEG_JAVA_HOME:-${JAVA_HOME:-}}"; do
  "${jdk:+$jdk/bin/}java" -Xinternalversion
done | cksum | cut -d' ' -f1)

release_directory() { say "$cache/released/$1-jdk$jdk_key-v$cache_layout"; } # COMMIT

open_cache() {
  command -v flock >/dev/null || fail "flock is not installed" "install util-linux, or on macOS: brew install flock"
  mkdir -p "$cache"/{released,locks} || fail "cannot create $cache" "set XDG_CACHE_HOME to a writable directory"
}

# Runs a command in a subshell that holds a lock. The kernel releases the lock of a run that is killed.
locked() { # NAME COMMAND...
  (
    flock -w 3600 9 || fail "another run has held $cache/locks/$1 for an hour" "stop that run, and try again"
    "${@:2}"
  ) 9>"$cache/locks/$1"
}
