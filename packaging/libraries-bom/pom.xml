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

  <artifactId>rondo-libraries-bom</artifactId>
  <packaging>pom</packaging>

  <name>Rondo libraries BOM</name>
  <description>Versions of the Rondo modules and of the libraries that they need.</description>

  <!-- Those of the parent POM, which LibrariesBomTest checks. For what is left out, see docs/decisions/library-range.md. -->
  <properties>
    <grpc.version>1.85.1</grpc.version>
    <netty.version>4.2.22.Final</netty.version>
    <protobuf.version>3.25.9</protobuf.version>
    <failsafe.version>3.3.2</failsafe.version>
    <guava.version>33.8.0-jre</guava.version>
    <pcollections.version>5.0.0</pcollections.version>

    <!-- A release flattens this POM, as it does those of the jars. -->
    <updatePomFile>true</updatePomFile>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-bom</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>dev.failsafe</groupId>
        <artifactId>failsafe</artifactId>
        <version>${failsafe.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
      <dependency>
        <groupId>org.pcollections</groupId>
        <artifactId>pcollections</artifactId>
        <version>${pcollections.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
