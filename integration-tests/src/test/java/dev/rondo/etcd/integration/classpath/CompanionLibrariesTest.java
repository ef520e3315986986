package dev.rondo.etcd.integration.classpath;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.integration.ProjectVersion;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the companion beside the logging backends and the unfit libraries of applications. */
@Timeout(300)
@FullRun.BeforeRelease
class CompanionLibrariesTest {
  /** A backend of SLF4J, with a configuration that logs everything from INFO up. */
  private enum LogBackend {
    SIMPLE("org.slf4j:slf4j-simple:2.0.20", "simplelogger.properties", ""),
    JDK("org.slf4j:slf4j-jdk14:2.0.20", "unused", ""),
    LOGBACK(
        "ch.qos.logback:logback-classic:1.5.34",
        "logback.xml",
        """
        <configuration>
          <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
            <encoder><pattern>%logger %msg%n</pattern></encoder>
          </appender>
          <root level="INFO"><appender-ref ref="out"/></root>
        </configuration>
        """),
    LOG4J_2(
        "org.apache.logging.log4j:log4j-slf4j2-impl:2.25.2",
        "log4j2.component.properties",
        "log4j2.level=INFO"),
    RELOAD4J(
        "org.slf4j:slf4j-reload4j:2.0.20",
        "log4j.properties",
        """
        log4j.rootLogger=INFO,out
        log4j.appender.out=org.apache.log4j.ConsoleAppender
        log4j.appender.out.layout=org.apache.log4j.SimpleLayout
        """);

    final String library;
    final String file;
    final String configuration;

    LogBackend(String library, String file, String configuration) {
      this.library = library;
      this.file = file;
      this.configuration = configuration;
    }
  }

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource
  void theCompanionLogsNothingAndKeepsApplicationLoggingIntact(LogBackend backend)
      throws Exception {
    Files.writeString(folder.resolve(backend.file), backend.configuration);

    String output = run(classPath(backend.library), CompanionFaultsProgram.class);

    // Newer JVMs warn of the libraries. The JDK's log has a line with the source of each message.
    assertThat(output.lines())
        .filteredOn(line -> !line.matches("WARNING: .*|.*CompanionFaultsProgram main"))
        .singleElement()
        .asString()
        .endsWith(CompanionFaultsProgram.OWN_LINE);
  }

  @ParameterizedTest
  @CsvSource({
    "SIMPLE, '', org.slf4j.simpleLogger.log.org.apache.ratis=info",
    "LOGBACK, <root, '<logger name=\"org.apache.ratis\" level=\"INFO\"/><root'"
  })
  void keepsTheRatisLogLevelThatTheApplicationConfigures(
      LogBackend backend, String before, String after) throws Exception {
    Files.writeString(
        folder.resolve(backend.file), backend.configuration.replaceFirst(before, after));

    assertThat(run(classPath(backend.library), CompanionFaultsProgram.class))
        .contains("org.apache.ratis.server");
  }

  @Test
  void reportsAWrongRatisVersionAndTheRequiredVersion() throws Exception {
    var classPath = classPath("org.apache.ratis:ratis-server:3.2.1");

    assertThat(run(classPath, CompanionFaultsProgram.class))
        .contains("IllegalStateException: the companion cannot run with these libraries")
        .contains("it needs Apache Ratis " + version("ratis", "<properties>") + ", but found ")
        .contains("ratis-server-3.2.1.jar")
        .doesNotContain("it needs gRPC");
  }

  @ParameterizedTest
  @EnumSource(names = {"OLDER", "OLD_GRPC_API"})
  void reportsAnOutdatedGrpcAndTheRequiredVersion(HostApplication host) throws Exception {
    try (var classPaths = new ClassPaths()) {
      var classPath = classPaths.of(host, List.of("rondo-companion-server"), Resolution.MAVEN_LAST);

      assertThat(run(classPath, CompanionFaultsProgram.class))
          .contains("it needs gRPC " + version("grpc", "<id>oldest</id>") + " or newer, but found ")
          .contains("dev.rondo:rondo-libraries-bom")
          .doesNotContain("it needs Apache Ratis");
    }
  }

  @Test
  void reportsMixedNettyVersionsAtStartup() throws Exception {
    try (var classPaths = new ClassPaths()) {
      var classPath =
          classPaths.of(
              HostApplication.MIXED_NETTY,
              List.of("rondo-companion-server"),
              Resolution.MAVEN_LAST);

      assertThat(run(classPath, CompanionFaultsProgram.class))
          .contains("it needs Netty 4.1.110 or newer, but found netty-common-4.1.86.Final.jar");
    }
  }

  @Test
  void listsAllRequiredVersionsIfAFatJarHasNoVersionMetadata() throws Exception {
    var jars = classPath("org.apache.ratis:ratis-server:3.2.1");
    File all = FatJar.of(jars.subList(1, jars.size()), folder.resolve("application-1.0.jar"));

    assertThat(run(List.of(all), CompanionFaultsProgram.class))
        .contains("it needs Apache Ratis " + version("ratis", "<properties>"))
        .contains("Netty " + version("netty", "<id>oldest</id>").replace(".Final", ""))
        .contains("protobuf " + version("protobuf", "<id>oldest</id>"));
  }

  /** Returns the folder of this test, a library, and the companion. */
  private List<File> classPath(String library) throws Exception {
    var companion = "dev.rondo:rondo-companion-server:" + ProjectVersion.VALUE;
    var jars = new ArrayList<>(MavenProject.of(List.of(library, companion)).classPath());
    jars.add(0, folder.toFile());
    return jars;
  }

  private static String run(List<File> jars, Class<?> program) throws Exception {
    return ClassPathTest.run(jars, program).output();
  }

  private static String version(String library, String section) throws Exception {
    String pom = Files.readString(Path.of("../packaging/parent/pom.xml"));
    return LibrariesBomTest.version(library, pom.substring(pom.indexOf(section)));
  }
}
