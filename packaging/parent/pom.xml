<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.rondo</groupId>
    <artifactId>rondo-root</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../..</relativePath>
  </parent>

  <artifactId>rondo-parent</artifactId>
  <packaging>pom</packaging>

  <name>Rondo parent</name>
  <description>The versions of libraries, and how all Rondo modules are compiled, checked and tested.</description>

  <properties>
    <!-- Libraries that ship; docs/decisions/library-range.md says how their versions are chosen. tcnative must be the version that this Netty was built with. -->
    <grpc.version>1.85.1</grpc.version>
    <netty.version>4.2.22.Final</netty.version>
    <tcnative.version>2.0.86.Final</tcnative.version>
    <protobuf.version>3.25.9</protobuf.version>
    <failsafe.version>3.3.2</failsafe.version>
    <guava.version>33.8.0-android</guava.version>
    <pcollections.version>5.0.0</pcollections.version>
    <slf4j.version>2.0.20</slf4j.version>
    <jspecify.version>1.0.1</jspecify.version>

    <!-- Of the companion server and rondo-grpc-naming. -->
    <gson.version>2.14.0</gson.version>

    <!-- Of the companion server only. -->
    <ratis.version>3.3.0</ratis.version>
    <jbcrypt.version>0.4</jbcrypt.version>
    <picocli.version>4.7.7</picocli.version>
    <snakeyaml.version>2.6</snakeyaml.version>

    <!-- Of the modules for Spring Boot: the oldest line that we support, and the libraries that must fit it in every profile. -->
    <spring-boot.version>4.0.10</spring-boot.version>
    <spring-boot.slf4j.version>2.0.20</spring-boot.slf4j.version>
    <spring-boot.tcnative.version>2.0.85.Final</spring-boot.tcnative.version>
    <spring-cloud.version>5.0.5</spring-cloud.version>
    <spring-grpc.version>1.1.2</spring-grpc.version>
    <jasypt-spring-boot.version>4.0.4</jasypt-spring-boot.version>

    <!-- Code generation: no younger than the oldest libraries that we support; see docs/decisions/library-range.md. -->
    <protoc.version>3.25.5</protoc.version>
    <protoc-gen-grpc-java.version>1.68.1</protoc-gen-grpc-java.version>
    <protobuf-maven-plugin.version>3.10.3</protobuf-maven-plugin.version>

    <!-- Of rondo-micrometer: the oldest line that we support, which is that of Spring Boot 4.0. -->
    <micrometer.version>1.16.9</micrometer.version>

    <!-- Of an example and of tests only. -->
    <jackson.version>2.22.4</jackson.version>
    <micrometer-tracing.version>1.6.9</micrometer-tracing.version>
    <opentelemetry.version>1.68.0</opentelemetry.version>

    <!-- Libraries for tests. -->
    <netty-pkitesting.version>4.2.22.Final</netty-pkitesting.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.3.0</awaitility.version>
    <mockito.version>5.20.0</mockito.version>
    <jqwik.version>1.9.3</jqwik.version>
    <lincheck.version>3.4</lincheck.version>
    <jazzer.version>0.30.0</jazzer.version>
    <reactive-streams.version>1.0.4</reactive-streams.version>
    <reactor.version>3.9.0</reactor.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <mima.version>2.4.34</mima.version>
    <tomcat.version>11.0.27</tomcat.version>
    <archunit.version>1.5.0</archunit.version>
    <japicmp.version>0.27.0</japicmp.version>

    <!-- Checks: the newest versions that run on JDK 17. -->
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>

    <!-- When the jars with sources and Javadoc are made; "none" in modules that have no sources for users. -->
    <documentation.phase>install</documentation.phase>

    <!-- "package" in released modules without an API of their own: Maven Central wants a Javadoc jar for each. -->
    <javadoc-placeholder.phase>none</javadoc-placeholder.phase>

    <!-- Which tests run, as tag expressions of JUnit. A module in which all tests are slow sets quick.tags to "smoke". -->
    <quick.tags>smoke | !slow</quick.tags>
    <without.long.run>!scenarios &amp; !heavy &amp; !before-release</without.long.run>
    <rondo.tags>(${quick.tags}) &amp; !ci &amp; ${without.long.run}</rondo.tags>

    <!-- How many JVMs run a module's tests in mvn verify, and in the longer builds. Each takes seconds to warm up, so only large modules set more. -->
    <quick.forks>1</quick.forks>
    <slow.forks>1</slow.forks>
    <forkCount>${quick.forks}</forkCount>

    <!-- Whether tests that are marked CONCURRENT, because they only wait, do so beside the others of their class. -->
    <test.concurrent>false</test.concurrent>

    <!-- For the JVMs of tests, which end before the optimizing compiler or a concurrent collector pays off. -->
    <test.jvm>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:ReservedCodeCacheSize=256m ${test.access}</test.jvm>
    <test.access/>
    <!-- How many threads of an etcd run at once; 0 is Go's default. With one, a busy member takes half the CPU time. -->
    <test.etcd.threads>1</test.etcd.threads>

    <!-- Whether the output of tests goes to files, and shows only if one fails. That needs client-testing, which has the QuietReporter. -->
    <test.quiet>true</test.quiet>
    <!-- Whether Surefire prints two lines for each class, and the stack traces of failures. -->
    <test.summaries>false</test.summaries>

    <!-- Whether faults last their full time; see the profile "long". -->
    <rondo.long>false</rondo.long>
    <test.timeouts>enabled</test.timeouts>

    <!-- Set by client-wire: generated code is neither linted nor formatted. -->
    <lint.arguments>-Xlint:all,-module,-requires-automatic,-requires-transitive-automatic,-missing-explicit-ctor,-processing</lint.arguments>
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
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-client-testing</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-simulation</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.rondo</groupId>
        <artifactId>rondo-example-quick-start</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- Without what is empty or says something to other compilers only; see docs/decisions/libraries.md. -->
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-api</artifactId>
        <version>${grpc.version}</version>
        <exclusions>
          <exclusion><groupId>com.google.guava</groupId><artifactId>listenablefuture</artifactId></exclusion>
          <exclusion><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-stub</artifactId>
        <version>${grpc.version}</version>
        <exclusions>
          <exclusion><groupId>com.google.guava</groupId><artifactId>listenablefuture</artifactId></exclusion>
          <exclusion><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId></exclusion>
          <exclusion><groupId>org.codehaus.mojo</groupId><artifactId>animal-sniffer-annotations</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-protobuf</artifactId>
        <version>${grpc.version}</version>
        <exclusions>
          <exclusion><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId></exclusion>
          <exclusion><groupId>com.google.guava</groupId><artifactId>listenablefuture</artifactId></exclusion>
          <exclusion><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-core</artifactId>
        <version>${grpc.version}</version>
        <exclusions>
          <exclusion><groupId>com.google.android</groupId><artifactId>annotations</artifactId></exclusion>
          <exclusion><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></exclusion>
          <exclusion><groupId>com.google.guava</groupId><artifactId>listenablefuture</artifactId></exclusion>
          <exclusion><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId></exclusion>
          <exclusion><groupId>io.grpc</groupId><artifactId>grpc-context</artifactId></exclusion>
          <exclusion><groupId>org.codehaus.mojo</groupId><artifactId>animal-sniffer-annotations</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-netty</artifactId>
        <version>${grpc.version}</version>
        <exclusions>
          <exclusion><groupId>com.google.android</groupId><artifactId>annotations</artifactId></exclusion>
          <exclusion><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></exclusion>
          <exclusion><groupId>com.google.guava</groupId><artifactId>listenablefuture</artifactId></exclusion>
          <exclusion><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId></exclusion>
          <exclusion><groupId>io.grpc</groupId><artifactId>grpc-context</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-compression</artifactId></exclusion>
          <exclusion><groupId>org.codehaus.mojo</groupId><artifactId>animal-sniffer-annotations</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-services</artifactId>
        <version>${grpc.version}</version>
        <exclusions>
          <exclusion><groupId>com.google.android</groupId><artifactId>annotations</artifactId></exclusion>
          <exclusion><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></exclusion>
          <exclusion><groupId>com.google.guava</groupId><artifactId>guava</artifactId></exclusion>
          <exclusion><groupId>com.google.guava</groupId><artifactId>listenablefuture</artifactId></exclusion>
          <exclusion><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId></exclusion>
          <exclusion><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></exclusion>
          <exclusion><groupId>io.grpc</groupId><artifactId>grpc-context</artifactId></exclusion>
          <exclusion><groupId>org.codehaus.mojo</groupId><artifactId>animal-sniffer-annotations</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.mindrot</groupId>
        <artifactId>jbcrypt</artifactId>
        <version>${jbcrypt.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.grpc</groupId>
        <artifactId>spring-grpc-core</artifactId>
        <version>${spring-grpc.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-commons</artifactId>
        <version>${spring-cloud.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-loadbalancer</artifactId>
        <version>${spring-cloud.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-starter-loadbalancer</artifactId>
        <version>${spring-cloud.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-context</artifactId>
        <version>${spring-cloud.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.ulisesbocchio</groupId>
        <artifactId>jasypt-spring-boot</artifactId>
        <version>${jasypt-spring-boot.version}</version>
      </dependency>
      <dependency>
        <groupId>org.yaml</groupId>
        <artifactId>snakeyaml</artifactId>
        <version>${snakeyaml.version}</version>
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
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>${opentelemetry.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-core</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-observation</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-observation-test</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-tracing-bridge-otel</artifactId>
        <version>${micrometer-tracing.version}</version>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.testcontainers</groupId>
        <artifactId>testcontainers-bom</artifactId>
        <version>${testcontainers.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
      <!-- Where libraries disagree among themselves: the newest that any of them asks for. -->
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>2.50.0</version>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-tcnative-boringssl-static</artifactId>
        <version>${tcnative.version}</version>
      </dependency>
      <!-- Before the BOM: the oldest Netty has none. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-pkitesting</artifactId>
        <version>${netty-pkitesting.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.failsafe</groupId>
        <artifactId>failsafe</artifactId>
        <version>${failsafe.version}</version>
      </dependency>
      <dependency>
        <groupId>org.pcollections</groupId>
        <artifactId>pcollections</artifactId>
        <version>${pcollections.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-simple</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>net.jqwik</groupId>
        <artifactId>jqwik</artifactId>
        <version>${jqwik.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jetbrains.lincheck</groupId>
        <artifactId>lincheck</artifactId>
        <version>${lincheck.version}</version>
      </dependency>
      <dependency>
        <groupId>org.reactivestreams</groupId>
        <artifactId>reactive-streams-tck-flow</artifactId>
        <version>${reactive-streams.version}</version>
      </dependency>
      <dependency>
        <groupId>io.projectreactor</groupId>
        <artifactId>reactor-core</artifactId>
        <version>${reactor.version}</version>
      </dependency>
      <dependency>
        <groupId>eu.maveniverse.maven.mima</groupId>
        <artifactId>context</artifactId>
        <version>${mima.version}</version>
      </dependency>
      <dependency>
        <groupId>eu.maveniverse.maven.mima.runtime</groupId>
        <artifactId>standalone-static</artifactId>
        <version>${mima.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp</artifactId>
        <version>${japicmp.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.3.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.gradlex</groupId>
          <artifactId>gradle-module-metadata-maven-plugin</artifactId>
          <version>1.2</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.6.4</version>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>${protobuf-maven-plugin.version}</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <showWarnings>true</showWarnings>
          <parameters>true</parameters>
          <compilerArgs>
            <!-- Modules export to those that are built after them, and gRPC has automatic modules only. -->
            <arg>-Xlint:-module,-requires-transitive-automatic</arg>
            <!-- Otherwise the JVM generates classes for each new kind of concatenation, which slows down the start. -->
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
        </configuration>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <!-- Tests run on the class path, where they may see package-private code and plain libraries. -->
              <useModulePath>false</useModulePath>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.6.1</version>
        <configuration>
          <groups>${rondo.tags}</groups>
          <useModulePath>false</useModulePath>
          <trimStackTrace>false</trimStackTrace>
          <printSummary>${test.summaries}</printSummary>
          <!-- The same order everywhere, with the longest integration tests first. -->
          <runOrder>alphabetical</runOrder>
          <argLine>${test.jvm}</argLine>
          <environmentVariables>
            <GOMAXPROCS>${test.etcd.threads}</GOMAXPROCS>
          </environmentVariables>
          <properties>
            <configurationParameters>
              junit.platform.discovery.issue.severity.critical = WARNING
              junit.jupiter.execution.timeout.mode = ${test.timeouts}
              junit.jupiter.execution.parallel.enabled = ${test.concurrent}
              junit.jupiter.execution.parallel.config.executor-service = worker_thread_pool
              junit.jupiter.execution.parallel.config.strategy = fixed
              junit.jupiter.execution.parallel.config.fixed.parallelism = 6
            </configurationParameters>
          </properties>
          <systemPropertyVariables>
            <rondo.long>${rondo.long}</rondo.long>
            <rondo.quiet>${test.quiet}</rondo.quiet>
            <rondo.module>${project.artifactId}</rondo.module>
            <!-- What tests log, in one place for all modules. -->
            <java.util.logging.config.file>${maven.multiModuleProjectDirectory}/.mvn/test-logging.properties</java.util.logging.config.file>
            <org.slf4j.simpleLogger.defaultLogLevel>warn</org.slf4j.simpleLogger.defaultLogLevel>
            <org.slf4j.simpleLogger.showDateTime>true</org.slf4j.simpleLogger.showDateTime>
            <org.slf4j.simpleLogger.dateTimeFormat>HH:mm:ss.SSS</org.slf4j.simpleLogger.dateTimeFormat>
            <!-- Warns of each link that is cut and of each member that is lost. -->
            <org.slf4j.simpleLogger.log.org.apache.ratis>error</org.slf4j.simpleLogger.log.org.apache.ratis>
            <jqwik.reporting.onlyfailures>true</jqwik.reporting.onlyfailures>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <version>3.4.0</version>
        <executions>
          <execution>
            <phase>${documentation.phase}</phase>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <executions>
          <execution>
            <phase>${documentation.phase}</phase>
            <goals>
              <goal>jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <executions>
          <!-- The default execution would run before the two plugins above. -->
          <execution>
            <id>default-install</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>install-with-documentation</id>
            <phase>install</phase>
            <goals>
              <goal>install</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- mvn verify -Pci: format, warnings, nullness, dependencies, and all tests but those of the long run. -->
      <id>ci</id>
      <properties>
        <!-- For tests: the checks that find dead code, or a test that passes or fails by accident. The others take minutes, so only .ci/lint applies them. -->
        <errorprone.tests>
          -XepDisableAllChecks
          -Xep:UnusedMethod:WARN -Xep:UnusedNestedClass:WARN -Xep:UnusedVariable:WARN -Xep:ModifiedButNotUsed:WARN -Xep:DeadException:WARN
          -Xep:CheckReturnValue:WARN -Xep:ReturnValueIgnored:WARN -Xep:FutureReturnValueIgnored:WARN -Xep:LoopConditionChecker:WARN
          -Xep:AssertionFailureIgnored:WARN -Xep:CatchAndPrintStackTrace:WARN -Xep:EmptyCatch:WARN -Xep:Finally:WARN -Xep:MissingFail:WARN
          -Xep:ArrayEquals:WARN -Xep:CollectionIncompatibleType:WARN -Xep:EqualsIncompatibleType:WARN -Xep:ReferenceEquality:WARN
          -Xep:NonAtomicVolatileUpdate:WARN -Xep:WaitNotInLoop:WARN -Xep:StreamResourceLeak:WARN
          -Xep:DefaultCharset:WARN -Xep:FormatString:WARN -Xep:IntLongMath:WARN -Xep:OperatorPrecedence:WARN
        </errorprone.tests>
        <rondo.tags>${without.long.run}</rondo.tags>
        <forkCount>${slow.forks}</forkCount>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <requireJavaVersion>
                      <version>[17,)</version>
                    </requireJavaVersion>
                    <requireMavenVersion>
                      <version>[3.8.7,)</version>
                    </requireMavenVersion>
                    <dependencyConvergence>
                      <excludedScopes>
                        <excludedScope>test</excludedScope>
                      </excludedScopes>
                    </dependencyConvergence>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs>
                <arg>${lint.arguments}</arg>
                <arg>-Werror</arg>
                <arg>-XDstringConcat=inline</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/generated-sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${errorprone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.self="override">
                    <arg>${lint.arguments},-try,-path</arg>
                    <arg>-Werror</arg>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <arg>-Xplugin:ErrorProne ${errorprone.tests} -XepDisableWarningsInGeneratedCode -Xep:NullAway:OFF -XepOpt:NullAway:OnlyNullMarked=true</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>process-sources</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- What the jars of a release need in addition; the profile of the root POM signs and bundles them. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>license</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>copy-resources</goal>
                </goals>
                <configuration>
                  <outputDirectory>${project.build.outputDirectory}/META-INF</outputDirectory>
                  <resources>
                    <resource>
                      <directory>${maven.multiModuleProjectDirectory}</directory>
                      <includes>
                        <include>LICENSE</include>
                        <include>NOTICE</include>
                      </includes>
                    </resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <configuration>
              <skipSource>${maven.deploy.skip}</skipSource>
            </configuration>
            <executions>
              <execution>
                <phase>package</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <phase>package</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc-placeholder</id>
                <phase>${javadoc-placeholder.phase}</phase>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <classifier>javadoc</classifier>
                  <classesDirectory>${maven.multiModuleProjectDirectory}/packaging/parent/src/javadoc-placeholder</classesDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- mvn -DskipTests: without the libraries of tests, too. -->
      <id>skip-tests</id>
      <activation>
        <property>
          <name>skipTests</name>
        </property>
      </activation>
      <properties>
        <exec.skip>true</exec.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testResources</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Or each JVM of the tests would print eight lines of warnings about protobuf and Netty. -->
      <id>newer-java</id>
      <activation>
        <jdk>[24,)</jdk>
      </activation>
      <properties>
        <test.access>--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED</test.access>
      </properties>
    </profile>
    <profile>
      <!-- mvn -Dtest=…: whoever names a test wants it to run, and to see its log. -->
      <id>named-test</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <rondo.tags>any() | none()</rondo.tags>
        <test.quiet>false</test.quiet>
        <test.summaries>true</test.summaries>
        <!-- Most modules of a build do not have it. -->
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <profile>
      <!-- mvn verify -Drondo.tags=…: the tests with these tags, whether quick or slow. -->
      <id>tagged-tests</id>
      <activation>
        <property>
          <name>rondo.tags</name>
        </property>
      </activation>
      <properties>
        <forkCount>${slow.forks}</forkCount>
      </properties>
    </profile>
    <profile>
      <!-- -Poldest: against the oldest libraries that we support. -->
      <id>oldest</id>
      <properties>
        <grpc.version>1.68.1</grpc.version>
        <netty.version>4.1.110.Final</netty.version>
        <tcnative.version>2.0.65.Final</tcnative.version>
        <protobuf.version>3.25.5</protobuf.version>
        <guava.version>30.0-jre</guava.version>
        <slf4j.version>1.7.36</slf4j.version>
      </properties>
    </profile>
    <profile>
      <!-- -Pnewest: with the newest libraries that we support. -->
      <id>newest</id>
      <properties>
        <grpc.version>1.86.0</grpc.version>
        <micrometer.version>1.18.0</micrometer.version>
        <micrometer-tracing.version>1.8.0</micrometer-tracing.version>
        <protobuf.version>4.36.2</protobuf.version>
        <spring-boot.version>4.2.0</spring-boot.version>
        <spring-cloud.version>5.1.0</spring-cloud.version>
        <!-- protobuf 4 has deprecated what older generated code calls. -->
        <lint.arguments>-Xlint:none</lint.arguments>
        <!-- These look at what is released, which is compiled against the versions above. -->
        <surefire.excludes>**/classpath/*Test.java,**/PublishedLibrariesTest.java,**/RuntimeTreeTest.java,**/*$*</surefire.excludes>
      </properties>
    </profile>
    <profile>
      <!-- -Plong: faults and random tests in full length, instead of the brief ones of every day. -->
      <id>long</id>
      <properties>
        <rondo.long>true</rondo.long>
        <!-- @Timeout is for the brief forms; a full one may have forty times as many rounds. -->
        <test.timeouts>disabled</test.timeouts>
      </properties>
    </profile>
  </profiles>
</project>
