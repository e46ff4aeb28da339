#!/usr/bin/env bash
# Compares Thalweg with Apache Kafka and NATS JetStream on this machine: throughput, latency, CPU time, memory and failover.
# Starts three brokers of each system, warms them up until they are steady, lets the systems take turns, and prints tables.
#   run.sh --published --report docs/performance.md    the figures of that page; takes 2.5 hours on an idle machine
#   run.sh --quick --scenarios produce,latency         a rough comparison; takes minutes
#   run.sh --scenarios latency,large-1kb-* --tries 5   selected scenarios; --list prints their names, and all take hours
#   run.sh --systems thalweg,nats --scenarios produce  against NATS JetStream; needs nats-server on the PATH
#   run.sh --systems thalweg,indexed,nats --scenarios 'key-*'          calls by key, and the cost of the key index
#   run.sh interfaces --report docs/performance.md     Node.js, commands, copies and single calls; needs kcat, nats-server
#                                                      and `npm ci` in deploy/benchmark/node
#   run.sh --systems thalweg,release --scenarios calls selected scenarios against the latest release
#   run.sh --systems thalweg,secured --scenarios produce-1kb-12p,large-1kb-12p      the cost of TLS and ACLs
#   run.sh --systems secured,kafka-tls --scenarios large-1kb-12p       both systems with TLS
#   run.sh --systems kafka-port,kafka --scenarios produce-1kb-12p      Kafka's client against both systems
#   run.sh --systems tiered,tiered-small --tries 1     tiered storage: write rate, cold reads, requests, heap and restart
#   run.sh --systems thalweg,validated --scenarios large-100b-12p      the cost of schema id validation
#   run.sh --systems thalweg,full-registry --scenarios kill-controller failover with a full schema registry
#   run.sh --systems http,unary --scenarios single-100b-20x            the REST port against the unary gRPC call
#   run.sh --java /path/to/jdk-25,/path/to/jdk-26      compares JDKs
#   run.sh compare ../old '. NAME=VALUE'               compares two builds or settings of Thalweg in alternating pairs
#   run.sh cloud --report docs/performance.md          cloud volumes and distant links; needs root, takes 35 minutes
#   run.sh regression                                  compares this build with the latest release; takes an hour
#   run.sh --micro [PATTERN] [JMH OPTIONS]             microbenchmarks
# To resume a stopped run, repeat it with --results FILE. To only report its figures, also add --no-run.
# Builds first, unless BENCHMARK_BUILD=no. Maven downloads Kafka's jars. --help lists all options.
set -euo pipefail

home=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
modules=$home/deploy/tests
kafka=$(sed -n 's/.*<kafka.version>\(.*\)<\/kafka.version>.*/\1/p' "$home/pom.xml")
maven=(mvn -B -ntp -Dstyle.color=never -Dorg.slf4j.simpleLogger.defaultLogLevel=warn)

build_node_client() { (cd "$1/client-sdk/node" && npm ci --silent && npm run --silent build); }

if [ "${1:-}" = interfaces ]; then
  shift
  set -- --interfaces "$@"
fi

if [ "${BENCHMARK_BUILD:-yes}" != no ]; then
  echo "building"
  (cd "$home" && "${maven[@]}" -DskipTests -Pbenchmark \
    -pl deploy/cli,deploy/tests/benchmarks/core,deploy/tests/benchmarks/kafka,deploy/tests/benchmarks/nats,deploy/tests/benchmarks/jmh -am package)
  build_node_client "$home"
fi

java=${THALWEG_JAVA_HOME:-${JAVA_HOME:-}}
java=${java:+$java/bin/}java

if [ "${1:-}" = --micro ]; then
  shift
  # Default to short runs. JMH rejects a repeated option, so add only the missing ones.
  usual=(-f 1 -wi 3 -w 2s -i 5 -r 2s)
  for ((i = 0; i < ${#usual[@]}; i += 2)); do
    [[ " $* " == *" ${usual[i]} "* ]] || set -- "$@" "${usual[i]}" "${usual[i + 1]}"
  done
  exec "$java" -cp "$modules/benchmarks/jmh/target/classes:$modules/benchmarks/jmh/target/lib/*" org.openjdk.jmh.Main "$@"
fi

if [[ " $* " =~ [\ ,=](regression|release)[\ ,] && " $* " != *" --release"* && " $* " != *" --help "* ]]; then
  read -r version commit _ < <(tail -n1 "$home/deploy/compatibility/releases.txt")
  "$home/deploy/compatibility.sh" --prepare "$version"
  release=$("$home/deploy/compatibility.sh" --directory "$version")
  if [ ! -e "$release/client-sdk/node/target/src/index.js" ]; then
    git -C "$home" archive "$commit" client-sdk/node proto/src/main/proto | tar -x -C "$release"
    build_node_client "$release"
  fi
  set -- "$@" --release "$release"
fi

if [[ ! " $* " =~ \ (regression|--interfaces)\  || " $* " =~ [\ ,=]kafka[\ ,-] ]]; then
  "$home/deploy/benchmark/get-kafka.sh" "$kafka"
fi

exec "$java" -Xmx256m -XX:TieredStopAtLevel=1 -Dfile.encoding=UTF-8 -cp "$modules/benchmarks/core/target/classes:$modules/benchmarks/core/target/lib/*" \
  io.thalweg.benchmark.app.BenchmarkCommand --home "$home" --kafka "$kafka" "$@"
