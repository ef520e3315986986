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

  <artifactId>rondo-examples</artifactId>
  <packaging>pom</packaging>
  <name>Rondo examples</name>
  <description>Small programs that show how Rondo is used.</description>

  <modules>
    <module>quick-start</module>
    <module>failover</module>
    <module>etcd-3.4</module>
    <module>leader</module>
    <module>observability</module>
    <module>recipes</module>
    <module>rolling-restart</module>
    <module>spring-boot</module>
  </modules>

  <properties>
    <documentation.phase>none</documentation.phase>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- java -cp 'target/lib/*' …: a program and all that it needs in one folder. -->
    <example.folder>lib</example.folder>

    <!-- All tests here are slow, without saying so. -->
    <quick.tags>smoke</quick.tags>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/${example.folder}</outputDirectory>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/${example.folder}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
