package dev.rondo.etcd.integration.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.integration.HelloProgram;
import dev.rondo.etcd.integration.ProjectVersion;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.program.OutsideProgram;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Does what a new user does: with empty local repositories and an empty folder, copies the files
 * and commands from the README and from the page that it leads to, up to the first put.
 */
@ParameterizedClass(name = "{0}")
@EnumSource(FirstPutTest.RondoFrom.class)
@FullRun.BeforeRelease
class FirstPutTest {
  enum RondoFrom {
    CLONE,
    BUNDLE
  }

  @TempDir static Path homes;

  private final Path home;
  private final ManualPage start;

  FirstPutTest(RondoFrom source) {
    this.home = homes.resolve(source.name());
    this.start = new ManualPage(home.resolve("rondo/docs/getting-started.md"));
  }

  @BeforeParameterizedClassInvocation
  static void getRondo(RondoFrom source) throws Exception {
    Path home = homes.resolve(source.name());
    if (source == RondoFrom.CLONE) {
      Terminal clone = Terminal.inCloneAt(home.resolve("rondo"));
      if (!clone.page("README.md").text().contains(ProjectVersion.VALUE)) {
        clone.run(".ci/set-version " + ReleaseOwner.VERSION); // or the pages lead to a release
      }
      asNewUser(clone, home).run(clone.page("README.md").block("sh", "mvn install"));
    } else {
      stageTheBundle(home);
    }
  }

  /** Builds the bundle with the usual local repository, and lets it stand in for Maven Central. */
  private static void stageTheBundle(Path home) throws Exception {
    try (PortalStandIn portal = new PortalStandIn();
        ReleaseOwner owner = new ReleaseOwner(home)) {
      Terminal clone = owner.prepare("rondo", portal);
      clone.run("mvn -Prelease");
      Bundle bundle = Bundle.of(Files.readAllBytes(clone.folder().resolve(ReleaseOwner.BUNDLE)));
      String staged = bundle.unpack(home.resolve("staged")).toUri().toString();

      write(home.resolve(".mvn/maven.config"), "--global-settings=" + home.resolve("staged.xml"));
      write(
          home.resolve("staged.xml"),
          """
          <settings>
            <activeProfiles><activeProfile>staged</activeProfile></activeProfiles>
            <profiles><profile><id>staged</id><repositories><repository>
              <id>staged</id><url>%s</url><releases><checksumPolicy>fail</checksumPolicy></releases>
            </repository></repositories></profile></profiles>
          </settings>
          """
              .formatted(staged));
      write(
          home.resolve("gradle/init.gradle"),
          "allprojects { repositories { maven { url = '%s' } } }".formatted(staged));
    }
  }

  private static Terminal asNewUser(Terminal terminal, Path home) {
    String repository = "-Dmaven.repo.local=" + home.resolve("repository");
    return terminal
        .with("MAVEN_OPTS", repository)
        .with("GRADLE_OPTS", repository + " -Dorg.gradle.daemon=false -Dorg.gradle.welcome=never")
        .with("GRADLE_USER_HOME", home.resolve("gradle").toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void theGettingStartedProjectRunsWithMaven(String scheme) throws Exception {
    run(scheme, "pom.xml", start.block("xml", "<project>"), start.block("sh", " Hello"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void theGettingStartedProjectRunsWithGradle(String scheme) throws Exception {
    OutsideProgram.GRADLE.require();
    run(scheme, "build.gradle.kts", start.block("kotlin", "plugins"), start.block("sh", "gradle"));
  }

  @Test
  void aRecipeTestRunsWithTheDependenciesFromTheTestingGuide() throws Exception {
    Path folder = Files.createTempDirectory(home, "recipe");
    ManualPage testing = new ManualPage(start.file().resolveSibling("guide/testing.md"));
    ManualPage recipe = new ManualPage(start.file().resolveSibling("recipes/elected-job.md"));
    write(
        folder.resolve("pom.xml"),
        start
            .block("xml", "<project>")
            .replace("</dependencies>", testing.block("xml", "<dependency>") + "</dependencies>")
            .replace("</project>", testing.block("xml", "<build>") + "</project>"));
    write(
        folder.resolve("src/main/java/ElectedJob.java"), recipe.block("java", "class ElectedJob "));
    write(
        folder.resolve("src/test/java/ElectedJobTest.java"),
        recipe.block("java", "class ElectedJobTest "));

    assertThat(asNewUser(Terminal.in(folder), home).run("mvn test"))
        .contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0");
  }

  private void run(String scheme, String buildFile, String build, String commands)
      throws Exception {
    Path folder = Files.createTempDirectory(home, "hello");
    write(folder.resolve(buildFile), build);
    try (HelloProgram hello = new HelloProgram(start.block("java", scheme + "://"), folder)) {
      String output = asNewUser(Terminal.in(folder), home).run(commands);

      assertThat(output.lines()).containsExactly(HelloProgram.OUTPUT);
    }
  }

  private static void write(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }
}
