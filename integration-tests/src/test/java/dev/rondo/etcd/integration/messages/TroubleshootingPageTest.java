package dev.rondo.etcd.integration.messages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.Advice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares the page with the client's texts. {@link MistakesTest} does so for real errors. */
class TroubleshootingPageTest {
  /** Texts of the JDK and the C library, which the other tests of this package provoke. */
  private static final List<String> FOREIGN =
      List.of("unable to find valid certification path", "NotAfter:", "Connection refused");

  @Test
  void everyErrorOnThePageExists() throws IOException {
    assertAllExist(TroubleshootingPage.errors());
  }

  @Test
  void everyWarningOnThePageExists() throws IOException {
    List<String> warnings =
        TroubleshootingPage.warnings().stream().map(TroubleshootingPage::withoutVerdict).toList();

    assertAllExist(warnings);
  }

  @Test
  void everyErrorOfEtcdThatHasAdviceIsOnThePage() {
    assertThat(Code.values())
        .filteredOn(code -> code.text() != null && !Advice.addTo("", code).isEmpty())
        .isNotEmpty()
        .allMatch(code -> TroubleshootingPage.explains(String.valueOf(code.text())));
  }

  private static void assertAllExist(List<String> messages) throws IOException {
    String texts = sources() + FOREIGN;

    assertThat(messages)
        .hasSizeGreaterThan(50)
        .filteredOn(message -> !TroubleshootingPage.fixedParts(message).allMatch(texts::contains))
        .as("messages in %s that the client does not have", TroubleshootingPage.PAGE)
        .isEmpty();
  }

  /** Returns the client's code without comments, and with the parts of long texts joined. */
  private static String sources() throws IOException {
    StringBuilder all = new StringBuilder();
    for (Path file : ClientSources.files()) {
      all.append(Files.readString(file));
    }
    return all.toString().replaceAll("(?m)^ *(/?\\*|//).*", "").replaceAll("\"\\s*\\+\\s*\"", "");
  }
}
