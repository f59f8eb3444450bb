<!-- Errors only, on standard error: things break on purpose. PINFOLD_LOG=DEBUG shows more. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %-22thread %logger{0} - %msg%replace(%replace( [%ex{short}]){'\s*\n\s*', ' '}){' \[ ?\]$', ''}%nopex%n</pattern>
    </encoder>
  </appender>
  <root level="${PINFOLD_LOG:-ERROR}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
