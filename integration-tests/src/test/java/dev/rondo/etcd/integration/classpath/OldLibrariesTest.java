package dev.rondo.etcd.integration.classpath;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what an application with old libraries is told, and that the advice helps. */
@Timeout(300)
@FullRun.BeforeRelease
class OldLibrariesTest {
  /** Names gRPC 1.47, Netty 4.1.78 and protobuf 3.19 nearer than Rondo names its own. */
  private static final MavenProject OLD = MavenProject.of(List.of("io.vertx:vertx-grpc:4.3.2"));

  private static EtcdCluster cluster;

  @TempDir private Path folder;

  @BeforeAll
  static void start() {
    cluster = EtcdBackend.companion().cluster().start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(classes = {LookupProgram.class, PutProgram.class})
  void reportsAllOutdatedLibrariesInOneError(Class<?> program) throws Exception {
    String output = run(OLD.withoutBom().classPath(), program);

    assertThat(output)
        .contains("connect: a library is missing or has an incompatible version")
        .contains("gRPC 1.47.0 is too old (grpc-api-1.47.0.jar, grpc-core-1.47.0.jar, ")
        .contains("Netty 4.1.78 is too old (netty-common-4.1.78.Final.jar, ")
        .contains("protobuf 3.19.2 is too old (protobuf-java-3.19.2.jar)")
        .contains("Rondo needs gRPC " + oldest("grpc") + " or newer")
        .contains("Rondo needs Netty " + oldest("netty") + " or newer")
        .contains("Rondo needs protobuf " + oldest("protobuf") + " or newer")
        .contains("dev.rondo:rondo-libraries-bom")
        .doesNotContain("Guava");
  }

  @Test
  void theBomBringsLibrariesThatWork() throws Exception {
    assertThat(run(OLD.overRondo().classPath(), PutProgram.class))
        .contains(ClientProgram.LAST_WORDS);
  }

  @Test
  void reportsGrpcModulesWithMismatchedVersions() throws Exception {
    MavenProject project = MavenProject.of(List.of("io.grpc:grpc-core:1.68.1"));

    assertThat(run(project.overRondo().classPath(), PutProgram.class))
        .contains("gRPC has modules of different versions (", "grpc-core-1.68.1.jar")
        .doesNotContain("too old");
  }

  @Test
  void reportsOnlyTheOutdatedLibraryWhosePomVersionOverridesTheBom() throws Exception {
    MavenProject project = MavenProject.of(List.of("com.google.protobuf:protobuf-java:3.19.6"));

    String output = run(project.overRondo().classPath(), PutProgram.class);

    assertThat(output)
        .contains("protobuf 3.19.6 is too old (protobuf-java-3.19.6.jar)")
        .contains("remove any explicit versions of these libraries from your build")
        .doesNotContain("gRPC ", "Netty ", "Guava");
  }

  @Test
  void reportsTheFailingLibraryInAFatJarWithoutVersionMetadata() throws Exception {
    MavenProject project = MavenProject.of(List.of("com.google.protobuf:protobuf-java:3.19.6"));
    File all = FatJar.of(project.overRondo().classPath(), folder.resolve("grpc-server-1.0.jar"));

    String output = run(List.of(all), PutProgram.class);

    assertThat(output)
        .contains("protobuf may be too old (grpc-server-1.0.jar)")
        .doesNotContain("gRPC ", "Netty ", "Guava");
  }

  @Test
  void aFatJarWithoutVersionMetadataWorksIfItsLibrariesAreCompatible() throws Exception {
    List<File> jars = MavenProject.of(List.of()).overRondo().classPath();
    File all = FatJar.of(jars, folder.resolve("grpc-core-1.0.jar"));

    assertThat(run(List.of(all), PutProgram.class)).contains(ClientProgram.LAST_WORDS);
  }

  private static String run(List<File> jars, Class<?> program) throws Exception {
    return ClassPathTest.run(jars, program, cluster.endpoints().get(0)).output();
  }

  /** Returns the version of the profile {@code oldest}. */
  private static String oldest(String library) throws IOException {
    String pom = Files.readString(Path.of("../packaging/parent/pom.xml"));
    return LibrariesBomTest.version(library, pom.substring(pom.indexOf("<id>oldest</id>")))
        .replace(".Final", "");
  }
}
