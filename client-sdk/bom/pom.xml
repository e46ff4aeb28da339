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

  <artifactId>thalweg-bom</artifactId>
  <packaging>pom</packaging>
  <name>Thalweg :: bom</name>
  <description>One version for all that applications depend on.</description>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.thalweg</groupId>
        <artifactId>thalweg-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.thalweg</groupId>
        <artifactId>thalweg-client</artifactId>
        <version>${project.version}</version>
        <classifier>boringssl</classifier>
      </dependency>
      <dependency>
        <groupId>io.thalweg</groupId>
        <artifactId>thalweg-serde-json</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.thalweg</groupId>
        <artifactId>thalweg-serde-jackson2</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.thalweg</groupId>
        <artifactId>thalweg-serde-protobuf</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.thalweg</groupId>
        <artifactId>thalweg-serde-avro</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.thalweg</groupId>
        <artifactId>thalweg-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.thalweg</groupId>
        <artifactId>thalweg-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <!-- With its parent it would force our versions of Netty, Jackson and the rest on who imports it. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <pomElements>
            <!-- Those of the parents, which include paths of the build machine. -->
            <properties>remove</properties>
          </pomElements>
        </configuration>
        <executions>
          <execution>
            <id>published-pom</id>
            <configuration>
              <flattenMode>bom</flattenMode>
            </configuration>
          </execution>
          <execution>
            <!-- Has a goal only with -Pdist. -->
            <id>sdk-pom</id>
            <configuration>
              <flattenMode>bom</flattenMode>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
