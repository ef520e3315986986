<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Not rondo-parent: applications would import its versions of JUnit and the rest too. -->
  <parent>
    <groupId>dev.rondo</groupId>
    <artifactId>rondo-root</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../..</relativePath>
  </parent>

  <artifactId>rondo-bom</artifactId>
  <packaging>pom</packaging>

  <name>Rondo BOM</name>
  <description>Versions of the Rondo modules.</description>

  <properties>
    <!-- A release flattens this POM, as it does those of the jars. -->
    <updatePomFile>true</updatePomFile>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-client-shaded</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>jetcd-over-rondo</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-companion-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-grpc-naming</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-micrometer</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-testcontainers</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-spring-boot-starter-test</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-client-kv</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-client-lease</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-client-cluster</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-client-coordination</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-client-balancer</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-client-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-client-files</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-client-wire</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
