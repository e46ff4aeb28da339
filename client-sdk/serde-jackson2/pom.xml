<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.thalweg</groupId>
    <artifactId>thalweg-client-sdk</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>thalweg-serde-jackson2</artifactId>
  <name>Thalweg :: serde jackson2</name>
  <description>JSON serializers for the client library, on Jackson 2.</description>

  <properties>
    <thalweg.internal>false</thalweg.internal>
    <thalweg.module>io.thalweg.serde.jackson2</thalweg.module>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.thalweg</groupId>
      <artifactId>thalweg-client</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-annotations</artifactId>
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
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
