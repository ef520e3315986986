package dev.rondo.etcd.integration.classpath;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests class paths on which jetcd is inside another jar, where no exclusion of it helps. */
@Timeout(300)
@FullRun.BeforeRelease
class BundledJetcdTest {
  private static final String ON_RONDO = ClientProgram.LAST_WORDS + " with dev.rondo.";
  private static final String ON_JETCD = ClientProgram.LAST_WORDS + " with io.etcd.";
  private static final String EXCLUSION = "<exclusion>";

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

  @Test
  void reportsABundledJetcdLaterOnTheClassPathAndRunsOnRondo() throws Exception {
    List<File> jars = JetcdJars.overRondo();
    jars.add(FatJar.of(jetcd(), folder.resolve("library-1.0.jar")));

    assertThat(run(jars))
        .contains(ON_RONDO)
        .containsOnlyOnce("library-1.0.jar has its own copy of jetcd")
        .contains("jetcd-over-rondo comes first")
        .doesNotContain(EXCLUSION);
  }

  @Test
  void reportsABundledJetcdEarlierOnTheClassPathAndRunsOnJetcd() throws Exception {
    List<File> jars = JetcdJars.overRondo();
    jars.add(0, FatJar.of(jetcd(), folder.resolve("library-1.0.jar")));

    assertThat(run(jars))
        .contains(ON_JETCD)
        .containsOnlyOnce("library-1.0.jar has its own copy of jetcd")
        .contains("does not run on Rondo")
        .doesNotContain(EXCLUSION);
  }

  @Test
  void detectsTheRealJetcdJarAfterABundledCopyOnTheClassPath() throws Exception {
    List<File> jars = JetcdJars.overRondo();
    jars.add(FatJar.of(jetcd(), folder.resolve("library-1.0.jar")));
    jars.addAll(jetcd());

    assertThat(run(jars)).contains(EXCLUSION).doesNotContain(ClientProgram.LAST_WORDS);
  }

  @Test
  void aFatJarWithBothJetcdAndTheBridgeFailsWithRebuildAdvice() throws Exception {
    List<File> jars = JetcdJars.overRondo();
    jars.addAll(jetcd());

    assertThat(run(List.of(FatJar.of(jars, folder.resolve("application.jar")))))
        .contains(
            "were merged into ", "application.jar", EXCLUSION, "exclude that jar's io/etcd/**")
        .doesNotContain(ClientProgram.LAST_WORDS);
  }

  @ParameterizedTest
  @CsvSource({
    "org.apache.pulsar:pulsar-metadata:4.0.7, jetcd-core-shaded-4.0.7.jar",
    "org.tikv:tikv-client-java:3.3.5, tikv-client-java-3.3.5.jar"
  })
  void runsOnRondoAheadOfAPublishedLibraryThatBundlesJetcd(String library, String jar)
      throws Exception {
    List<File> jars = new ArrayList<>(MavenProject.of(List.of(library)).overRondo().classPath());
    jars.sort(Comparator.comparing(file -> file.getName().equals(jar)));

    assertThat(run(jars))
        .contains(ON_RONDO, jar + " has its own copy of jetcd")
        .doesNotContain(EXCLUSION);
  }

  @Test
  void theDocumentedMigrationKeepsTheLauncherThatJetcdTestNeeds() throws Exception {
    List<File> jars = MavenProject.of(List.of("io.etcd:jetcd-test:0.8.6")).overRondo().classPath();

    assertThat(jars).extracting(File::getName).contains("jetcd-launcher-0.8.6.jar");
    assertThat(run(jars)).contains(ON_RONDO).doesNotContain("jetcd-over-rondo");
  }

  private static List<File> jetcd() throws Exception {
    return JetcdJars.original(JetcdJars.VERSION);
  }

  private static String run(List<File> jars) throws Exception {
    return ClassPathTest.run(jars, PutProgram.class, cluster.endpoints().get(0)).output();
  }
}
