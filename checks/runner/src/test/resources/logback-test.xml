<configuration>
  <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- which tell at length of the connections that tests cut -->
  <logger name="org.apache" level="${pinfold.test.log:-OFF}"/>
  <logger name="comparison" level="INFO"/>
  <root level="${pinfold.test.log:-WARN}">
    <appender-ref ref="err"/>
  </root>
</configuration>
