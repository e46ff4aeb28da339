#!/usr/bin/env bash
# Measures how long writes pause when brokers fail, stop and restart. Starts real brokers, injects each fault several times
# under load, prints a table and updates docs/performance.md. Network faults require root on Linux.
#   availability.sh [--tries 10] [--faults A,B] [--warmup 60] [--session 2s] [--log-gb N] [--report FILE]
# With "sick", compares Thalweg and Kafka under hung and slow disks, pauses and packet loss. Maven downloads Kafka's jars.
#   availability.sh sick [--tries 3] [--systems thalweg,kafka] [--saturation MINUTES] [--results FILE] [--report FILE]
# Builds first, unless BENCHMARK_BUILD=no. Reliable figures require an idle machine. --help lists the options.
set -euo pipefail

home=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
tests=$home/deploy/tests/system/target

if [ "${BENCHMARK_BUILD:-yes}" != no ]; then
  echo "building"
  (cd "$home" && mvn -B -ntp -q -DskipTests -Dstyle.color=never -pl deploy/tests/system -am package \
    dependency:build-classpath -Dmdep.includeScope=test -Dmdep.outputFile=target/test.classpath)
fi

main=(io.thalweg.system.availability.AvailabilityCommand)
if [ "${1:-}" = sick ]; then
  shift
  kafka=$(sed -n 's/.*<kafka.version>\(.*\)<\/kafka.version>.*/\1/p' "$home/pom.xml")
  case " $* " in
    *" --help "* | *" --systems thalweg "* | *" --tries 0 "*) ;;
    *) "$home/deploy/benchmark/get-kafka.sh" "$kafka" ;;
  esac
  main=(-XX:TieredStopAtLevel=1 io.thalweg.system.availability.SickCommand --kafka "$kafka")
fi

java=${THALWEG_JAVA_HOME:-${JAVA_HOME:-}}
java=${java:+$java/bin/}java
report=(--report "$home/docs/performance.md")
case " $* " in *" --report"*) report=() ;; esac
exec "$java" -Xms128m -Xmx512m -XX:+UseParallelGC -cp "$tests/test-classes:$(cat "$tests/test.classpath")" \
  "${main[@]}" --home "$home" ${report[@]+"${report[@]}"} "$@"
