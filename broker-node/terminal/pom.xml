<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.thalweg</groupId>
    <artifactId>thalweg</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>thalweg-terminal</artifactId>
  <name>Thalweg :: terminal</name>
  <description>Tables, progress, failure reports, secrets and typed values of the commands, the copies and the console.</description>

  <dependencies>
    <dependency>
      <groupId>io.thalweg</groupId>
      <artifactId>thalweg-client</artifactId>
      <classifier>unshaded</classifier>
    </dependency>
    <dependency>
      <groupId>io.thalweg</groupId>
      <artifactId>thalweg-object-store</artifactId>
    </dependency>
    <dependency>
      <groupId>io.thalweg</groupId>
      <artifactId>thalweg-codec</artifactId>
    </dependency>
    <dependency>
      <groupId>me.tongfei</groupId>
      <artifactId>progressbar</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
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
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-params</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
