#!/usr/bin/env bash
# Downloads the jars of Kafka's server with Maven, unless they are present.
#   get-kafka.sh VERSION
set -euo pipefail

module=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/../tests/benchmarks/kafka" && pwd)
[ ! -e "$module/target/kafka/kafka_2.13-$1.jar" ] || exit 0

echo "getting Kafka $1"
rm -rf "$module/target/kafka"
mvn -B -ntp -Dstyle.color=never -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -f "$module/server" \
  org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies \
  -Dkafka.version="$1" -DincludeScope=runtime -DoutputDirectory="$module/target/kafka"
