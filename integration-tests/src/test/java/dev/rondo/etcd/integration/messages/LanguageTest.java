package dev.rondo.etcd.integration.messages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.Ports;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.OutsideProgram;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the advice in messages on a machine whose C library speaks German. */
@Timeout(120)
@FullRun.BeforeRelease
class LanguageTest {
  private static final String GERMAN = "de_DE.UTF-8";

  @Test
  void adviceDoesNotDependOnTheOperatingSystemLanguage(@TempDir Path locales) throws Exception {
    if (!Files.exists(Path.of("/usr/share/locale/de/LC_MESSAGES/libc.mo"))
        || !Files.exists(Path.of("/usr/share/i18n/locales/de_DE"))) {
      throw new MissingPrerequisite("German texts of the C library (Debian: locales libc-l10n)");
    }
    OutsideProgram.LOCALEDEF.run("-i", "de_DE", "-f", "UTF-8", locales.resolve(GERMAN).toString());
    int closed = Ports.take();

    List<String> lines;
    try {
      lines =
          JavaProgram.run(
                  JavaProgram.LIMIT,
                  List.of("env", "LOCPATH=" + locales, "LC_ALL=" + GERMAN, "LANGUAGE=de"),
                  JavaProgram.arguments(GermanProgram.class, List.of("127.0.0.1:" + closed)))
              .output()
              .lines()
              .filter(line -> !line.startsWith("WARNING: "))
              .toList();
    } finally {
      Ports.release(closed);
    }

    assertThat(lines)
        .satisfiesExactly(
            port ->
                assertThat(port)
                    .contains("Verbindungsaufbau abgelehnt", "Check that etcd is running"),
            proxy ->
                assertThat(proxy)
                    .contains("Verbindungsaufbau abgelehnt", "Check that the proxy is running"),
            write ->
                assertThat(write)
                    .containsPattern("(unterbrochen|zurückgesetzt).*it may expect https"));
  }
}
