<?xml version="1.0" encoding="UTF-8"?>
<!--
  Not a module of the build and without its parent, so that Kafka's server runs with the libraries it was released with and not
  with the versions that this project pins. deploy/benchmark/run.sh resolves it into a folder of jars:
    mvn -f deploy/tests/benchmarks/kafka/server dependency:copy-dependencies -Dkafka.version=...
-->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.thalweg</groupId>
  <artifactId>benchmarks-kafka-server</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <name>The jars of Apache Kafka's server</name>

  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka_2.13</artifactId>
      <version>${kafka.version}</version>
      <scope>runtime</scope>
    </dependency>
    <!-- Kafka's release has it beside its own jars; without it, it logs nothing. The version is that of Kafka's log4j-core. -->
    <dependency>
      <groupId>org.apache.logging.log4j</groupId>
      <artifactId>log4j-slf4j-impl</artifactId>
      <version>2.26.1</version>
      <scope>runtime</scope>
    </dependency>
  </dependencies>
</project>
