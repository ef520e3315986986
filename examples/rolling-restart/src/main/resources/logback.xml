<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%level %logger{0} - %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="dev.rondo" level="warn"/>
  <logger name="org.apache.ratis" level="off"/>
  <root level="error">
    <appender-ref ref="console"/>
  </root>
</configuration>
