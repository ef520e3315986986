<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %level %logger{0} - %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.ratis" level="off"/>
  <logger name="org.springframework.context.annotation" level="error"/>
  <logger name="dev.rondo.etcd.coordination.Election" level="info"/>
  <root level="warn">
    <appender-ref ref="console"/>
  </root>
</configuration>
