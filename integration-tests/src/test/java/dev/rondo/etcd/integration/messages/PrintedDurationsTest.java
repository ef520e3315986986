package dev.rondo.etcd.integration.messages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.run.CiOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that messages and pages show durations as {@code 10 s}, and not in ISO 8601 format. */
@CiOnly
class PrintedDurationsTest {
  private static final Pattern ISO_DURATION = Pattern.compile("\\bPT-?[\\d.]+[HMS]");

  /** The jetcd bridge accepts that format as input, and says so. */
  private static final List<String> DOCUMENT_THE_INPUT_FORMAT =
      List.of("BridgeProperties.java", "ClientBuilder.java");

  @Test
  void noReleasedCodePrintsADurationWithItsOwnToString() throws IOException {
    assertThat(RawDurationScanner.findIn(releasedSources()))
        .as("durations that must be formatted, for example with DurationText")
        .isEmpty();
  }

  @Test
  void noReleasedCodeAndNoPageSpellsOutAnIsoDuration() throws IOException {
    List<Path> files = new ArrayList<>(releasedSources());
    files.addAll(filesIn("../docs", ".md"));
    files.add(Path.of("../README.md"));

    List<String> found = new ArrayList<>();
    for (Path file : files) {
      if (ISO_DURATION.matcher(Files.readString(file)).find()) {
        found.add(file.getFileName().toString());
      }
    }

    assertThat(found).containsExactlyInAnyOrderElementsOf(DOCUMENT_THE_INPUT_FORMAT);
  }

  @Test
  void theScannerFindsDurationsEvenIfALibraryIsMissing(@TempDir Path folder) throws IOException {
    Path source = folder.resolve("Sample.java");
    Files.writeString(
        source,
        """
        import java.time.Duration;
        import java.util.Optional;
        import missing.Logger;

        class Sample {
          String print(Logger log, Duration a, Duration b, Optional<Duration> c, Duration d) {
            log.warn("after {}", a);
            return "%s".formatted(b) + c + d.toString() + d.toMillis();
          }
        }
        """);

    assertThat(RawDurationScanner.findIn(List.of(source)))
        .containsExactlyInAnyOrder(
            "Sample.java: a", "Sample.java: b", "Sample.java: c", "Sample.java: d");
  }

  private static List<Path> releasedSources() throws IOException {
    List<Path> sources = new ArrayList<>(ClientSources.files());
    sources.addAll(filesIn("../companion-server/src/main/java", ".java"));
    sources.addAll(filesIn("../companion-program/src/main/java", ".java"));
    return sources;
  }

  private static List<Path> filesIn(String directory, String extension) throws IOException {
    try (Stream<Path> all = Files.walk(Path.of(directory))) {
      return all.filter(file -> file.toString().endsWith(extension)).toList();
    }
  }
}
