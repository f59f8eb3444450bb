<configuration>
  <include resource="io/pinfold/simulator/logback.xml"/>
</configuration>
