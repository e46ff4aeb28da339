#!/usr/bin/env bash
# Measures how long writes pause when brokers fail, stop and restart. Starts real brokers, injects each fault several times
# under load, prints a table and updates docs/performance.md. Network faults require root on Linux.
#   availability.sh [--tries 10] [--faults A,B] [--warmup 60] [--session 6s] [--log-gb N] [--report FILE]
# Builds first, unless BENCHMARK_BUILD=no. Reliable figures require an idle machine. --help lists the options.
set -euo pipefail

home=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
tests=$home/deploy/tests/system/target

if [ "${BENCHMARK_BUILD:-yes}" != no ]; then
  echo "building"
  (cd "$home" && mvn -B -ntp -q -DskipTests -Dstyle.color=never -pl deploy/tests/system -am package \
    dependency:build-classpath -Dmdep.includeScope=test -Dmdep.outputFile=target/test.classpath)
fi

java=${THALWEG_JAVA_HOME:-${JAVA_HOME:-}}
java=${java:+$java/bin/}java
report=(--report "$home/docs/performance.md")
case " $* " in *" --report"*) report=() ;; esac
exec "$java" -Xms128m -Xmx512m -XX:+UseParallelGC -cp "$tests/test-classes:$(cat "$tests/test.classpath")" \
  io.thalweg.system.availability.AvailabilityCommand --home "$home" ${report[@]+"${report[@]}"} "$@"
