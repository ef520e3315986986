package dev.rondo.etcd.integration.jetcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.integration.classpath.JetcdJars;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code jetcd-over-rondo} has the public classes of jetcd, and is not larger. */
@FullRun.BeforeRelease
class JetcdSignaturesTest {
  @ParameterizedTest
  @ValueSource(strings = {JetcdJars.VERSION, "0.7.7"})
  void onlyInternalsAndTheVertxInstanceAreMissing(String version) throws Exception {
    Set<String> found =
        Incompatibilities.betweenJars(
            JetcdJars.original(version),
            JetcdJars.overRondo(),
            "jetcd-(core|common|over-rondo)-.*");

    assertThat(found)
        .contains("io.etcd.jetcd.impl.ClientImpl: class removed")
        .filteredOn(
            line -> !line.matches("io.etcd.jetcd.(impl\\.|resolver\\.|ClientBuilder.vertx\\().*"))
        // jetcd itself has added some since
        .filteredOn(
            line ->
                version.equals(JetcdJars.VERSION) || !line.endsWith("method added to interface"))
        .isEmpty();
  }

  @Test
  void theBridgeHasFewerAndSmallerRuntimeDependenciesThanJetcd() throws Exception {
    List<File> ours = JetcdJars.overRondo();
    List<File> theirs = JetcdJars.original(JetcdJars.VERSION);
    System.out.printf("[figure] jetcd-over-rondo: %d jars, %d bytes%n", ours.size(), bytes(ours));

    assertThat(ours).hasSizeLessThan(theirs.size());
    assertThat(bytes(ours)).isLessThan(bytes(theirs));
  }

  private static long bytes(List<File> jars) {
    return jars.stream().mapToLong(File::length).sum();
  }

  @Test
  void gradleMetadataDeclaresTheBridgeAsAReplacementForJetcdCore() throws IOException {
    String metadata =
        Files.readString(Path.of("../jetcd-over-rondo/target/publications/maven/module.json"));

    assertThat(metadata)
        .containsIgnoringWhitespaces("\"group\": \"io.etcd\", \"name\": \"jetcd-core\"");
  }
}
