<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging of the server process. Another file can be named with -Dlogback.configurationFile=FILE in THALWEG_JAVA_OPTS;
     keep the filter below in it. log.format = json replaces the encoder of the root's appender. -->
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z',UTC} %-5level [%thread] %logger{0} - %msg%n%ex{30}</pattern>
    </encoder>
  </appender>

  <!-- The audit log: each line is a JSON object with its own time. -->
  <appender name="audit" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%msg%n</pattern>
    </encoder>
  </appender>
  <logger name="thalweg.audit" level="INFO" additivity="false">
    <appender-ref ref="audit"/>
  </logger>

  <root level="INFO">
    <appender-ref ref="stderr"/>
  </root>

  <!-- No warning of the Raft library for a voter that restarts; one an hour for one that stays down. -->
  <turboFilter class="io.thalweg.broker.app.LibraryWarnings"/>

  <!-- Libraries speak up only when something is wrong. -->
  <logger name="io.grpc" level="WARN"/>
  <!-- Warns with a stack trace of each stream that ends with its connection. -->
  <logger name="io.grpc.netty.NettyServerHandler" level="ERROR"/>
  <logger name="io.netty" level="WARN"/>
  <!-- Warns about details of users' schemas, each time that one is parsed. -->
  <logger name="org.apache.avro" level="ERROR"/>
  <logger name="org.apache.ratis" level="WARN"/>
</configuration>
