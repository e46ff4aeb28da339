<configuration>
  <!-- A command reports through its own output. THALWEG_LOG=DEBUG shows what the libraries say, on standard error. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <conversionRule conversionWord="msg" class="io.thalweg.broker.app.LogEscaping$Messages"/>
  <conversionRule conversionWord="ex" class="io.thalweg.broker.app.LogEscaping$Exceptions"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{24} %msg%n%ex</pattern>
    </encoder>
  </appender>
  <root level="${THALWEG_LOG:-OFF}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
