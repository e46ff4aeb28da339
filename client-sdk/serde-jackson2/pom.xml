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
    <thalweg.translated>${project.build.directory}/translated</thalweg.translated>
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

  <build>
    <plugins>
      <!-- Most sources and all tests are those of serde-json, translated from Jackson 3 to Jackson 2. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>translate</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete dir="${thalweg.translated}" quiet="true"/>
                <copy todir="${thalweg.translated}" encoding="UTF-8">
                  <fileset dir="${project.basedir}/../serde-json/src" includes="**/*.java"
                           excludes="**/JacksonApi.java **/JsonSerde.java **/TimeOffsetTest.java **/package-info.java"/>
                  <filtermapper>
                    <replaceregex pattern="serde(.)json" replace="serde\1jackson2"/>
                    <replacestring from="JsonSerde" to="Jackson2Serde"/>
                  </filtermapper>
                  <filterchain>
                    <tokenfilter>
                      <replacestring from="serde.json" to="serde.jackson2"/>
                      <replacestring from="JsonSerde" to="Jackson2Serde"/>
                      <replacestring from="tools.jackson" to="com.fasterxml.jackson"/>
                      <replacestring from="JacksonModule" to="Module"/>
                      <replacestring from="SerializationContext" to="SerializerProvider"/>
                      <replacestring from="ser.bean." to="ser.std."/>
                      <replacestring from="addDeserializerModifier" to="addBeanDeserializerModifier"/>
                      <replacestring from="BeanDescription.Supplier" to="BeanDescription"/>
                      <replacestring from="description.get()" to="description"/>
                      <replacestring from="json.getString()" to="json.getText()"/>
                      <replacestring from="hasIgnoreMarker(config, " to="hasIgnoreMarker("/>
                      <replacestring from="Aliases(MapperConfig&lt;?> config, " to="Aliases("/>
                      <replacestring from="config.getAnnotationIntrospector().findImplicitPropertyName(config, "
                                     to="writer.getAnnotationIntrospector().findImplicitPropertyName("/>
                      <replaceregex pattern="Value(Des|S)erializerModifier" replace="Bean\1erializerModifier" flags="g"/>
                      <replaceregex pattern="Value(Des|S)erializer" replace="Json\1erializer" flags="g"/>
                      <!-- The exceptions of Jackson 2 are checked. -->
                      <replaceregex pattern="(Json(Generator|Parser) json, .*\)|losesDigits\(JsonParser json\)|(nextToken|getValueAsLong|getNumberTypeFP|getNumberValue|isLossless)\(.*\)) \{$"
                                    replace="\1 throws java.io.IOException {"/>
                    </tokenfilter>
                  </filterchain>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>translated-sources</id>
            <goals>
              <goal>add-source</goal>
            </goals>
            <configuration>
              <sources>${thalweg.translated}/main/java</sources>
            </configuration>
          </execution>
          <execution>
            <id>translated-tests</id>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>${thalweg.translated}/test/java</sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
