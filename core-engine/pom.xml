<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.pinfold</groupId>
    <artifactId>pinfold-parent</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>pinfold-core-engine</artifactId>
  <name>Pinfold core engine</name>
  <description>The replicated tree of the server: requests, consensus and storage, without sockets and threads.</description>

  <properties>
    <test.agent>${test.agent.mockito}</test.agent>
    <test.parallelism>4</test.parallelism><!-- many wait for a disk, and few other modules can run meanwhile -->
  </properties>

  <profiles>
    <profile>
      <id>full</id>
      <properties>
        <test.jit>${test.jit.optimizing}</test.jit><!-- for the model checker and the search -->
        <test.jvm>-Xmx1g -Xmn200m</test.jvm>
      </properties>
    </profile>
    <profile>
      <id>long</id>
      <properties>
        <test.jit>${test.jit.optimizing}</test.jit>
      </properties>
    </profile>
    <profile>
      <id>extended</id>
      <properties>
        <test.jit>${test.jit.optimizing}</test.jit>
      </properties>
    </profile>
  </profiles>

  <dependencies>
    <dependency>
      <groupId>io.pinfold</groupId>
      <artifactId>pinfold-core-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.mockito</groupId>
      <artifactId>mockito-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>disks-and-inputs</id><!-- for tests of the server -->
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <excludes>
                <exclude>logback-test.xml</exclude>
              </excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
