<!-- For the clients, and for ZooKeeper's server, which is several times slower when it logs everything. -->
<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern></encoder>
  </appender>
  <!-- Its queue reports each item that is left when its client is closed. -->
  <logger name="org.apache.curator" level="OFF"/>
  <!-- The realistic queue fails some deliveries on purpose. -->
  <logger name="io.pinfold.queue.Consumption" level="OFF"/>
  <root level="WARN"><appender-ref ref="out"/></root>
</configuration>
