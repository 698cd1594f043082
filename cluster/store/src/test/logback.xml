<!-- Crash tests start and damage stores by the thousand; what they log is asserted or of no interest. -->
<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="dev.highlander.controlplane.store" level="OFF"/>
  <logger name="net.jqwik" level="WARN"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
