<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.pinfold</groupId>
    <artifactId>pinfold-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>pinfold-runner-checks</artifactId>
  <name>Pinfold runner checks</name>
  <description>Tests of how all recipes run the application's code, time out and shut down. Not published.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.pinfold</groupId>
      <artifactId>pinfold-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.pinfold</groupId>
      <artifactId>pinfold-recipes-locks</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.pinfold</groupId>
      <artifactId>pinfold-recipes-election</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.pinfold</groupId>
      <artifactId>pinfold-recipes-queue</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.pinfold</groupId>
      <artifactId>pinfold-recipes-config</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.pinfold</groupId>
      <artifactId>pinfold-recipes-groups</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <version>3.27.7</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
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
            <id>contract</id><!-- for tests of the Spring Boot starter -->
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
