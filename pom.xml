<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.rondo</groupId>
  <artifactId>rondo-root</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <modules>
    <!-- The client, from the bottom up. Applications depend on "client" or "client-shaded". -->
    <module>client-wire</module>
    <module>client-api</module>
    <module>client-balancer</module>
    <module>client-kv</module>
    <module>client-lease</module>
    <module>client-cluster</module>
    <module>client-coordination</module>
    <module>client</module>
    <module>client-shaded</module>

    <!-- What fits the client to something else. -->
    <module>jetcd-over-rondo</module>
    <module>integrations/testcontainers</module>

    <!-- An etcd-compatible cluster in a JVM: as a library, and as a program. -->
    <module>companion-server</module>
    <module>companion-program</module>

    <!-- Versions for applications, and the build of the modules. -->
    <module>bom</module>
    <module>libraries-bom</module>
    <module>parent</module>

    <!-- Not released. -->
    <module>client-testing</module>
    <module>simulation</module>
    <module>examples</module>
    <module>benchmarks</module>
    <module>integration-tests</module>
  </modules>

  <name>Rondo</name>
  <description>A Java SDK for etcd v3 that stays up when the cluster's members do not.</description>
  <inceptionYear>2026</inceptionYear>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-22T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>17</maven.compiler.release>
  </properties>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <java>
              <googleJavaFormat>
                <!-- The newest that runs on JDK 17. -->
                <version>1.28.0</version>
              </googleJavaFormat>
            </java>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <doclint>all,-missing</doclint>
            <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
            <notimestamp>true</notimestamp>
            <quiet>true</quiet>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
