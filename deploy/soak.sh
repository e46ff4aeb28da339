#!/usr/bin/env bash
# Checks that brokers stay within their memory limits. Starts three brokers as on 64 CPUs with the Helm chart's JVM options,
# 1,000 producers and 1,000 slow consumers. Prints the brokers' memory usage every five seconds, and fails if it keeps growing
# or ever exceeds the chart's memory limit. Needs Linux.
#   soak.sh [--seconds 600] [--producers 1000] [--consumers 1000] [--clients 50] [--rate 500] [--cpus 64]
#   soak.sh --producers 100 --consumers 100 --rate 0 --stall 8    no rate limit, while one broker is suspended
# Builds first. --help lists the options.
set -euo pipefail

home=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
tests=$home/deploy/tests/system/target

echo "building"
(cd "$home" && mvn -B -ntp -q -DskipTests -Dstyle.color=never -pl deploy/tests/system -am package \
  dependency:build-classpath -Dmdep.includeScope=test -Dmdep.outputFile=target/test.classpath)

java=${THALWEG_JAVA_HOME:-${JAVA_HOME:-}}
java=${java:+$java/bin/}java
exec "$java" -Xms256m -Xmx3g -XX:+UseParallelGC -cp "$tests/test-classes:$(cat "$tests/test.classpath")" \
  io.thalweg.system.soak.SoakCommand --home "$home" "$@"
