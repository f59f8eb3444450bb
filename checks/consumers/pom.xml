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

  <artifactId>pinfold-consumers</artifactId>
  <packaging>pom</packaging>
  <name>Pinfold consumers</name>
  <description>Applications that depend on Pinfold as users do, built and run by the build.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.install.skip>true</maven.install.skip>
    <spring-boot3.version>3.5.16</spring-boot3.version>
    <consumers.skip>true</consumers.skip><!-- the profile long has them built -->
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.pinfold</groupId>
      <artifactId>pinfold-bom</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
    </dependency>
    <dependency>
      <groupId>io.pinfold</groupId>
      <artifactId>pinfold-recipes-locks</artifactId>
    </dependency>
    <dependency>
      <groupId>io.pinfold</groupId>
      <artifactId>pinfold-core-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.pinfold</groupId>
      <artifactId>pinfold-embedded</artifactId>
    </dependency>
    <dependency>
      <groupId>io.pinfold</groupId>
      <artifactId>pinfold-testing</artifactId>
    </dependency>
    <dependency>
      <groupId>io.pinfold</groupId>
      <artifactId>pinfold-spring-boot-starter</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- For the projects with Spring Boot 4 and with Netty 4.1; as extra artifacts, below, they would need much more. -->
    <dependency>
      <groupId>org.springframework.integration</groupId>
      <artifactId>spring-integration-core</artifactId>
      <version>${spring-integration4.version}</version>
    </dependency>
    <dependency>
      <groupId>commons-logging</groupId>
      <artifactId>commons-logging</artifactId>
      <version>1.4.0</version><!-- that of Spring Boot 4 -->
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <version>${netty41.version}</version>
      <classifier>linux-x86_64</classifier>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <version>${netty41.version}</version>
      <classifier>linux-aarch_64</classifier>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-invoker-plugin</artifactId>
        <version>3.10.1</version>
        <configuration>
          <localRepositoryPath>${project.build.directory}/repository</localRepositoryPath>
          <skipInstallation>${consumers.skip}</skipInstallation>
          <skipInvocation>${consumers.skip}</skipInvocation>
        </configuration>
        <executions>
          <execution>
            <id>install</id>
            <goals>
              <goal>install</goal>
            </goals>
            <configuration>
              <!-- What the projects need and no other module does; so this build downloads it, and they work offline. -->
              <extraArtifacts>
                <extraArtifact>org.codehaus.mojo:exec-maven-plugin:${exec.version}:maven-plugin</extraArtifact>
                <extraArtifact>io.netty:netty-bom:${netty41.version}:pom</extraArtifact>
                <extraArtifact>io.netty:netty-codec-http:${netty41.version}:jar</extraArtifact>
                <extraArtifact>io.netty:netty-transport-classes-epoll:${netty41.version}:jar</extraArtifact>
                <extraArtifact>org.apache.curator:curator-recipes:${curator.version}:jar</extraArtifact>
                <extraArtifact>org.springframework.boot:spring-boot-starter:${spring-boot3.version}:jar</extraArtifact>
                <extraArtifact>org.springframework.boot:spring-boot-starter:${spring-boot4.version}:jar</extraArtifact>
                <!-- Spring Boot chooses these versions, which nothing else needs. -->
                <extraArtifact>com.fasterxml.jackson.core:jackson-core:2.21.4:jar</extraArtifact>
                <extraArtifact>com.fasterxml.jackson.core:jackson-core:2.21.9:jar</extraArtifact>
                <extraArtifact>com.github.ben-manes.caffeine:caffeine:3.2.4:jar</extraArtifact>
                <extraArtifact>org.jspecify:jspecify:1.0.0:jar</extraArtifact>
                <extraArtifact>org.slf4j:slf4j-api:2.0.18:jar</extraArtifact>
                <extraArtifact>net.javacrumbs.shedlock:shedlock-core:${shedlock.version}:jar</extraArtifact>
              </extraArtifacts>
            </configuration>
          </execution>
          <execution>
            <id>run</id>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <projectsDirectory>projects</projectsDirectory>
              <cloneProjectsTo>${project.build.directory}/projects</cloneProjectsTo>
              <pomIncludes>
                <pomInclude>pom.xml</pomInclude>
              </pomIncludes>
              <settingsFile>settings.xml</settingsFile>
              <mergeUserSettings>false</mergeUserSettings>
              <streamLogs>true</streamLogs>
              <goals>
                <goal>--quiet</goal>
                <goal>compiler:compile</goal>
                <goal>exec:exec</goal>
              </goals>
              <properties>
                <aether.offline.protocols>file</aether.offline.protocols>
              </properties>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>long</id>
      <properties>
        <consumers.skip>false</consumers.skip>
      </properties>
    </profile>
  </profiles>
</project>
