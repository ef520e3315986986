<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.rondo</groupId>
  <artifactId>rondo-root</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <modules>
    <!-- The client, from the bottom up. Applications depend on "client". -->
    <module>client-wire</module>
    <module>client-files</module>
    <module>client-api</module>
    <module>client-balancer</module>
    <module>client-kv</module>
    <module>client-lease</module>
    <module>client-cluster</module>
    <module>client-coordination</module>
    <module>client</module>

    <!-- What fits the client to something else. -->
    <module>jetcd-over-rondo</module>
    <module>integrations/grpc-naming</module>
    <module>integrations/micrometer</module>
    <module>integrations/testcontainers</module>
    <module>integrations/spring-boot-starter</module>
    <module>integrations/spring-boot-starter-test</module>

    <!-- An etcd-compatible cluster in a JVM: as a library, and as a program. -->
    <module>companion-server</module>
    <module>companion-program</module>

    <!-- The client with its libraries in one jar, versions for applications, and the build of the modules. -->
    <module>packaging/client-shaded</module>
    <module>packaging/bom</module>
    <module>packaging/libraries-bom</module>
    <module>packaging/parent</module>

    <!-- Not released, and neither are the benchmarks, which two profiles add. -->
    <module>testing/client-testing</module>
    <module>testing/simulation</module>
    <module>testing/simulation-tests</module>
    <module>examples</module>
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
  <url>${rondo.repository.url}</url>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false">
    <url>${rondo.repository.url}</url>
    <connection>scm:git:${rondo.repository.url}</connection>
  </scm>
  <developers>
    <developer>
      <name>${rondo.developer.name}</name>
      <email>${rondo.developer.email}</email>
    </developer>
  </developers>

  <properties>
    <!-- The owner sets these before the first release; see RELEASING.md. -->
    <rondo.repository.url></rondo.repository.url>
    <rondo.developer.name></rondo.developer.name>
    <rondo.developer.email></rondo.developer.email>

    <!-- True in the modules that are not released. -->
    <maven.deploy.skip>false</maven.deploy.skip>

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
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.7.0</version>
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

  <profiles>
    <profile>
      <!-- mvn -Pbenchmarks: also the benchmarks, which download the other clients and their libraries. -->
      <id>benchmarks</id>
      <activation>
        <property>
          <name>rondo.tags</name>
        </property>
      </activation>
      <modules>
        <module>benchmarks</module>
      </modules>
    </profile>
    <profile>
      <id>ci</id>
      <modules>
        <module>benchmarks</module>
      </modules>
    </profile>
    <profile>
      <!-- mvn -Pjavadoc: the API of all released modules, in target/reports/apidocs. -->
      <id>javadoc</id>
      <build>
        <defaultGoal>javadoc:aggregate</defaultGoal>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <inherited>false</inherited>
            <configuration>
              <!-- On the class path, because not all of them are modules. So the exported packages must be named. -->
              <legacyMode>true</legacyMode>
              <sourceFileIncludes>
                <include>%regex[dev/rondo/etcd/[^/]+]</include>
                <include>%regex[dev/rondo/etcd/(api|coordination|coordination/registry|lease|jetcd|micrometer|naming|testcontainers)/[^/]+]</include>
                <include>%regex[dev/rondo/etcd/balancer(/endpoint|/grpc|/observer)?/[^/]+]</include>
                <include>%regex[dev/rondo/etcd/kv(/bulk|/cache|/transact|/typed|/watch)?/[^/]+]</include>
                <include>%regex[dev/rondo/etcd/cluster(/auth|/maintenance)?/[^/]+]</include>
                <include>%regex[dev/rondo/etcd/companion(/activity)?/[^/]+]</include>
                <include>%regex[dev/rondo/etcd/spring(/integration|/test)?/[^/]+]</include>
                <include>%regex[io/etcd/jetcd/(?!api/).+]</include>
              </sourceFileIncludes>
              <groups>
                <group>
                  <title>Client</title>
                  <packages>dev.rondo.etcd*</packages>
                </group>
                <group>
                  <title>For tests</title>
                  <packages>dev.rondo.etcd.companion*:dev.rondo.etcd.testcontainers*</packages>
                </group>
                <group>
                  <title>Spring Boot</title>
                  <packages>dev.rondo.etcd.spring*</packages>
                </group>
                <group>
                  <title>jetcd over Rondo</title>
                  <packages>dev.rondo.etcd.jetcd*:io.etcd.jetcd*</packages>
                </group>
              </groups>
              <failOnWarnings>true</failOnWarnings>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- mvn -Prelease: the signed bundle for Maven Central; see RELEASING.md. -->
      <id>release</id>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <exec.skip>true</exec.skip>
        <skipUpload>true</skipUpload>
      </properties>
      <build>
        <defaultGoal>clean verify</defaultGoal>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>release</id>
                <inherited>false</inherited>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <requireReleaseVersion>
                      <message>Set the version of the release first; see RELEASING.md.</message>
                    </requireReleaseVersion>
                    <requireProperty>
                      <property>rondo.repository.url</property>
                      <regex>https://.+</regex>
                      <regexMessage>Set rondo.repository.url in pom.xml to an https URL; see RELEASING.md.</regexMessage>
                    </requireProperty>
                    <requireProperty>
                      <property>rondo.developer.name</property>
                      <regex>.+</regex>
                      <regexMessage>Set rondo.developer.name in pom.xml; see RELEASING.md.</regexMessage>
                    </requireProperty>
                    <requireProperty>
                      <property>rondo.developer.email</property>
                      <regex>.+@.+</regex>
                      <regexMessage>Set rondo.developer.email in pom.xml to an address; see RELEASING.md.</regexMessage>
                    </requireProperty>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <!-- Later versions need Maven 3.9. -->
            <version>1.8.0</version>
            <executions>
              <execution>
                <!-- After "package", in which the shaded client has removed its libraries from its POM. -->
                <phase>post-integration-test</phase>
                <goals>
                  <goal>flatten</goal>
                </goals>
                <configuration>
                  <skip>${maven.deploy.skip}</skip>
                  <flattenMode>ossrh</flattenMode>
                  <pomElements>
                    <dependencyManagement>extended_interpolate</dependencyManagement>
                    <profiles>remove</profiles>
                  </pomElements>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <executions>
              <execution>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <skip>${maven.deploy.skip}</skip>
                  <skipNotDeployed>false</skipNotDeployed>
                  <outputFormat>json</outputFormat>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <goals>
                  <goal>sign</goal>
                </goals>
                <configuration>
                  <skip>${maven.deploy.skip}</skip>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.sonatype.central</groupId>
            <artifactId>central-publishing-maven-plugin</artifactId>
            <version>0.12.0</version>
            <executions>
              <execution>
                <!-- Before "install": a release that is then rejected must not stay in the local repository. -->
                <phase>verify</phase>
                <goals>
                  <goal>publish</goal>
                </goals>
                <configuration>
                  <skipPublishing>${maven.deploy.skip}</skipPublishing>
                  <excludeArtifacts>
                    <artifact>rondo-root</artifact>
                    <artifact>rondo-parent</artifact>
                  </excludeArtifacts>
                  <checksums>required</checksums>
                  <deploymentName>Rondo ${project.version}</deploymentName>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
