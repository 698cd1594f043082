<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} [%thread] %msg%n%ex{5}</pattern>
    </encoder>
  </appender>
  <root level="INFO">
    <appender-ref ref="console"/>
  </root>
  <!-- The client tells of every try; our own informers tell once. -->
  <logger name="io.fabric8.kubernetes.client.informers" level="ERROR"/>
</configuration>
