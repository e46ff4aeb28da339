# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Checks with japicmp that programs that follow the manual of the release still compile and link.

# The latest version whose jar with dependencies resolves.
japicmp_version=0.26.1
japicmp=$cache/japicmp-$japicmp_version-jar-with-dependencies.jar

# Public names of the release that its manual does not show, and that have changed or are gone.
undocumented() {
  cat "$home/client-sdk/client/src/test/resources/released-undocumented.txt"
  say 'io.thalweg.client.internal'
  say 'io.thalweg.testkit.ThalwegCluster#authorities()'
}

fetch_japicmp() {
  [ ! -f "$japicmp" ] || return 0
  (cd "$home" && mvn -B -ntp -q -N dependency:copy -DoutputDirectory="$work" \
    -Dartifact="com.github.siom79.japicmp:japicmp:$japicmp_version:jar:jar-with-dependencies")
  cp "$work/${japicmp##*/}" "$japicmp.partial"
  mv "$japicmp.partial" "$japicmp"
}

# The client is on the class path so that japicmp sees the methods that classes of the other artifacts inherit from it.
compare_artifact() { # MODULE
  local jar
  jar=$(artifact "$home" "$1")
  [ -f "$jar" ] || fail "thalweg-$1 was published, but this build has no $jar"
  # The package io.thalweg.spring.test needs the test kit, so its users find it in either jar.
  [ "$1" != spring-boot-starter ] || jar+=";$(artifact "$home" testkit)"
  java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -jar "$japicmp" --old "$released/artifacts/$1.jar" --new "$jar" \
    --old-classpath "$released/artifacts/client.jar" --new-classpath "$(artifact "$home" client)" \
    --include "io.thalweg.${1%%-*}" --exclude "$(undocumented | paste -sd';' -)" --ignore-missing-classes \
    --error-on-binary-incompatibility --error-on-source-incompatibility >"$tmp/api" 2>&1 ||
    fail "programs that use thalweg-$1 would not compile or run:" "$(grep -E '!|\*  *(NEW|MODIFIED|REMOVED)|^E' "$tmp/api" | head -n 20)"
  grep -q -E '(UNCHANGED|MODIFIED) (CLASS|INTERFACE)' "$tmp/api" || fail "japicmp compared no class of thalweg-$1"
}

compare_client() { compare_artifact client; }

compare_other_artifacts() {
  local module
  for module in "${modules[@]}"; do
    [ "$module" = client ] || compare_artifact "$module"
  done
}

check_artifacts() {
  local jar modules=()
  for jar in "$released"/artifacts/*.jar; do modules+=("$(basename "$jar" .jar)"); done
  together compare_client compare_other_artifacts
  passed "binary and source compatible: ${modules[*]}"
}
