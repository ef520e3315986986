<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.rondo</groupId>
    <artifactId>rondo-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../packaging/parent</relativePath>
  </parent>

  <artifactId>rondo-benchmarks</artifactId>
  <packaging>pom</packaging>
  <name>Rondo benchmarks</name>
  <description>Ratios against plain stubs and other clients.</description>

  <modules>
    <module>harness</module>
    <module>rondo-and-stub</module>
    <module>shaded-grpc</module>
    <module>companion</module>
    <module>peers</module>
    <module>failover</module>
  </modules>

  <properties>
    <!-- Nothing in here ships. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>

    <!-- All tests here are slow, without saying so. -->
    <quick.tags>smoke</quick.tags>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <environmentVariables>
            <!-- The tests check no speed, and the programs that they start end soon. -->
            <JDK_JAVA_OPTIONS>-XX:TieredStopAtLevel=1</JDK_JAVA_OPTIONS>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
