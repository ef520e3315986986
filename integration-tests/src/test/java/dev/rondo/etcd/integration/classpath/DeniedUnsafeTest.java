package dev.rondo.etcd.integration.classpath;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a JVM that denies the use of {@code sun.misc.Unsafe}, and that the advice helps. */
@Timeout(300)
@FullRun.BeforeRelease
class DeniedUnsafeTest {
  private static final String OPTION = "--sun-misc-unsafe-memory-access=";
  private static final String FAILURE = "connect: a library needs sun.misc.Unsafe";
  private static final String UPGRADE = "protobuf-java 4.35 or newer";

  @AutoClose private static final CompanionCluster CLUSTER = CompanionCluster.builder().start();

  @Test
  void everyClientBuildFailsAndSuggestsTheJvmOptionOrAProtobufUpgrade() throws Exception {
    String output = run("deny", withProtobuf("3.25.9"), TwoClientsProgram.class);

    assertThat(output.lines().filter(line -> line.startsWith("INCOMPATIBLE_LIBRARY: ")))
        .as(output)
        .hasSize(2)
        .allSatisfy(line -> assertThat(line).contains(FAILURE, OPTION + "allow", UPGRADE));
  }

  @Test
  void theBuilderOfJetcdFailsInTheSameWay() throws Exception {
    assertThat(run("deny", withProtobuf("3.25.9"), PutProgram.class))
        .contains(FAILURE, OPTION + "allow", UPGRADE, "ClientBuilder.build");
  }

  @Test
  void theAdvisedProtobufWorks() throws Exception {
    List<File> jars = withProtobuf("4.35.0");

    assertThat(run("deny", jars, TwoClientsProgram.class)).contains(ClientProgram.LAST_WORDS);
    assertThat(run("deny", jars, PutProgram.class)).contains(ClientProgram.LAST_WORDS);
  }

  @Test
  void theShadedClientSuggestsTheJvmOptionOrTheUnshadedClient() throws Exception {
    try (ClassPaths classPaths = new ClassPaths()) {
      List<File> jars =
          classPaths.of(
              HostApplication.NOTHING_ELSE, List.of("rondo-client-shaded"), Resolution.MAVEN_FIRST);

      assertThat(run("deny", jars, TwoClientsProgram.class))
          .contains(FAILURE, OPTION + "allow", "replace rondo-client-shaded with rondo-client");
      assertThat(run("allow", jars, TwoClientsProgram.class)).contains(ClientProgram.LAST_WORDS);
    }
  }

  @Test
  void alsoSuggestsANettyUpgradeIfNettyIsOld() throws Exception {
    try (ClassPaths classPaths = new ClassPaths()) {
      List<File> jars =
          classPaths.of(HostApplication.OLDEST, List.of("rondo-client"), Resolution.MAVEN_LAST);

      assertThat(run("deny", jars, TwoClientsProgram.class))
          .contains(FAILURE, "use the newest Netty and " + UPGRADE);
    }
  }

  @Test
  void theCompanionAsksForTheJvmOptionEvenWithTheNewestProtobuf() throws Exception {
    try (ClassPaths classPaths = new ClassPaths()) {
      List<File> jars =
          classPaths.of(
              HostApplication.NEWEST,
              List.of("rondo-client", "rondo-companion-server"),
              Resolution.MAVEN_LAST);

      assertThat(run("deny", jars, CompanionProgram.class))
          .contains("the companion needs sun.misc.Unsafe", OPTION + "allow");
      assertThat(run("allow", jars, CompanionProgram.class)).contains(ClientProgram.LAST_WORDS);
    }
  }

  private static List<File> withProtobuf(String version) throws Exception {
    return MavenProject.of(List.of("com.google.protobuf:protobuf-java:" + version))
        .overRondo()
        .classPath();
  }

  private static String run(String access, List<File> jars, Class<?> program) throws Exception {
    String classPath = ClassPathTest.join(jars) + File.pathSeparator + ClassPathTest.programs();
    var command =
        new ProcessBuilder(
            java(),
            OPTION + access,
            "-cp",
            classPath,
            program.getName(),
            CLUSTER.endpoints().get(0));
    return ProgramResult.of(command, JavaProgram.LIMIT).output();
  }

  /** Returns a JVM that has the option: this one, or one that is installed beside it. */
  private static String java() throws IOException {
    try (Stream<Path> homes = Files.list(Path.of(System.getProperty("java.home"), ".."))) {
      for (Path home : homes.filter(each -> Files.isReadable(each.resolve("release"))).toList()) {
        Matcher version =
            Pattern.compile("JAVA_VERSION=\"(\\d+)")
                .matcher(Files.readString(home.resolve("release")));
        if (version.find() && Integer.parseInt(version.group(1)) >= 25) {
          return home.resolve("bin/java").toString();
        }
      }
    }
    throw new MissingPrerequisite("Java 25 (as the JDK of the build, or in a folder beside it)");
  }
}
