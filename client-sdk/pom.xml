<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.thalweg</groupId>
    <artifactId>thalweg</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>thalweg-client-sdk</artifactId>
  <packaging>pom</packaging>
  <name>Thalweg :: client sdk</name>
  <description>What applications link: the client, its serializers and the Spring Boot starter.</description>

  <modules>
    <module>client</module>
    <module>serde-json</module>
    <module>serde-jackson2</module>
    <module>serde-protobuf</module>
    <module>serde-avro</module>
    <module>bom</module>
    <module>examples</module>
    <module>spring-boot-starter</module>
  </modules>

  <properties>
    <!-- False in what applications depend on: it is installed with sources and Javadoc. -->
    <thalweg.internal>true</thalweg.internal>
    <!-- The name of such an artefact on the module path. -->
    <thalweg.module/>
    <!-- True saves time when only the distribution is wanted, which has no shaded jar. -->
    <thalweg.shade.skip>false</thalweg.shade.skip>
    <!-- The phase that makes sources and Javadoc. `mvn verify` does not wait for them. -->
    <thalweg.javadoc.phase>install</thalweg.javadoc.phase>
  </properties>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <configuration>
            <archive>
              <manifestEntries>
                <Automatic-Module-Name>${thalweg.module}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <!-- The same for client and test kit, whose brokers use the libraries in the client's jar: docs/decisions.md. -->
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <configuration>
            <skip>${thalweg.shade.skip}</skip>
            <relocations>
              <relocation>
                <pattern>io.thalweg.proto.</pattern>
                <shadedPattern>io.thalweg.shaded.proto.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>io.thalweg.codec.</pattern>
                <shadedPattern>io.thalweg.shaded.codec.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>io.thalweg.stream.</pattern>
                <shadedPattern>io.thalweg.shaded.stream.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>io.airlift.</pattern>
                <shadedPattern>io.thalweg.shaded.io.airlift.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>io.grpc.</pattern>
                <shadedPattern>io.thalweg.shaded.io.grpc.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>io.netty.</pattern>
                <shadedPattern>io.thalweg.shaded.io.netty.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>io.perfmark.</pattern>
                <shadedPattern>io.thalweg.shaded.io.perfmark.</shadedPattern>
              </relocation>
              <!-- The first match applies, so re2j keeps its name. Shade would test an exclusion on every string. -->
              <relocation>
                <pattern>com.google.re2j.</pattern>
                <shadedPattern>com.google.re2j.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>com.google.</pattern>
                <shadedPattern>io.thalweg.shaded.com.google.</shadedPattern>
              </relocation>
            </relocations>
            <filters>
              <filter>
                <artifact>*:*</artifact>
                <!-- Each describes classes under their former names, or one jar of many. -->
                <excludes>
                  <exclude>**/*.proto</exclude>
                  <exclude>**/module-info.class</exclude>
                  <exclude>META-INF/*.kotlin_module</exclude>
                  <exclude>META-INF/*.properties</exclude>
                  <exclude>META-INF/LICENSE</exclude>
                  <exclude>META-INF/MANIFEST.MF</exclude>
                  <exclude>META-INF/native-image/**</exclude>
                  <exclude>META-INF/proguard/**</exclude>
                  <!-- In a fat jar, it would replace the file of the application's own Netty. -->
                  <exclude>META-INF/services/reactor.blockhound.*</exclude>
                </excludes>
              </filter>
            </filters>
            <transformers>
              <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
              <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/NOTICE</resource>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                <resource>META-INF/LICENSE</resource>
                <file>${maven.multiModuleProjectDirectory}/LICENSE</file>
              </transformer>
            </transformers>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <executions>
          <execution>
            <id>sources</id>
            <phase>${thalweg.javadoc.phase}</phase>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
            <configuration>
              <skipSource>${thalweg.internal}</skipSource>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <executions>
          <execution>
            <id>javadoc</id>
            <phase>${thalweg.javadoc.phase}</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <skip>${thalweg.internal}</skip>
              <excludePackageNames>io.thalweg.client.internal:io.thalweg.client.internal.*</excludePackageNames>
              <doclint>${thalweg.doclint}</doclint>
              <detectOfflineLinks>false</detectOfflineLinks>
              <legacyMode>true</legacyMode>
              <quiet>true</quiet>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The default execution would run before the two above. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <executions>
          <execution>
            <id>default-install</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>install-with-sources-and-javadoc</id>
            <phase>install</phase>
            <goals>
              <goal>install</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <!-- The Spring Boot examples have Boot's parent, so this module checks their sources. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes combine.children="append">
              <include>spring-boot-examples/*/src/**/*.java</include>
            </includes>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- For sdk/maven in the SDK's archive, whose poms are complete without their parents: deploy/package/sdk.sh. -->
    <profile>
      <id>dist</id>
      <properties>
        <thalweg.javadoc.phase>package</thalweg.javadoc.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <!-- Listed so that it runs first, and removes the shaded libraries from the pom. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-shade-plugin</artifactId>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>sdk-pom</id>
                <phase>package</phase>
                <goals>
                  <goal>flatten</goal>
                </goals>
                <configuration>
                  <flattenMode>ossrh</flattenMode>
                  <updatePomFile>false</updatePomFile>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                  <flattenedPomFilename>sdk.pom</flattenedPomFilename>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The Spring Boot examples, which the system tests also run. -->
    <profile>
      <id>examples</id>
      <modules>
        <module>spring-boot-examples/boot-3</module>
        <module>spring-boot-examples/boot-4</module>
      </modules>
    </profile>
    <profile>
      <id>full</id>
      <modules>
        <module>spring-boot-examples/boot-3</module>
        <module>spring-boot-examples/boot-4</module>
      </modules>
    </profile>
    <profile>
      <id>lint</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-checkstyle-plugin</artifactId>
            <executions>
              <execution>
                <id>size-and-shape-of-examples</id>
                <inherited>false</inherited>
                <phase>verify</phase>
                <goals>
                  <goal>check</goal>
                </goals>
                <configuration>
                  <sourceDirectories>
                    <sourceDirectory>${project.basedir}/spring-boot-examples/boot-3/src</sourceDirectory>
                    <sourceDirectory>${project.basedir}/spring-boot-examples/boot-4/src</sourceDirectory>
                  </sourceDirectories>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
