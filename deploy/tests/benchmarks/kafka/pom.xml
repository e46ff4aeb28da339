<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.thalweg</groupId>
    <artifactId>thalweg</artifactId>
    <version>${revision}</version>
    <relativePath>../../../../pom.xml</relativePath>
  </parent>

  <artifactId>thalweg-benchmarks-kafka</artifactId>
  <name>Thalweg :: benchmarks :: kafka</name>
  <description>The load generator for Apache Kafka, with its own client; only in the profile benchmark.</description>

  <dependencies>
    <dependency>
      <groupId>io.thalweg</groupId>
      <artifactId>thalweg-benchmarks</artifactId>
      <exclusions>
        <!-- Not needed here, and disagrees with Kafka's client. -->
        <exclusion>
          <groupId>io.thalweg</groupId>
          <artifactId>thalweg-client</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- It runs with the jars that server/pom.xml resolves, as Kafka was released. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>io.thalweg</groupId>
      <artifactId>thalweg-test-harness</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.thalweg</groupId>
      <artifactId>thalweg-architecture-rules</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
