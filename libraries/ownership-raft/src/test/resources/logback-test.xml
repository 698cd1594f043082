<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Refusals and time-outs with their stacks, of which these tests are full. -->
  <logger name="org.apache.ratis" level="ERROR"/>
  <logger name="org.apache.ratis.server.storage" level="OFF"/>
  <!-- Groups that run side by side have the same names. -->
  <logger name="org.apache.ratis.util.JmxRegister" level="OFF"/>
  <logger name="dev.highlander" level="INFO"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
