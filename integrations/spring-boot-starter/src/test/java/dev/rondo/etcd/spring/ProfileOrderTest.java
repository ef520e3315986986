package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

@Slow
@ExtendWith(OutputCaptureExtension.class)
class ProfileOrderTest {
  private static final String VALUES = "${packaged} ${own} ${same} ${argument}";

  @RegisterExtension static final SharedStore store = new SharedStore();

  @TempDir private Path folder;

  @BeforeEach
  void writeFilesAndKeys() throws IOException {
    Files.writeString(folder.resolve("application.properties"), Shop.IMPORT);
    Files.writeString(
        folder.resolve("application-prod.properties"),
        "packaged=jar\nsame=both\nargument=jar\nlater=jar");
    store.put("shop,prod/packaged", "etcd-prod");
    store.put("shop,prod/same", "both");
    store.put("shop,prod/argument", "etcd-prod");
    store.put("application,prod/own", "shared-prod");
    store.put("shop/own", "shop");
  }

  private ConfigurableApplicationContext start(String... properties) {
    return Shop.on(store.endpoints(), "spring.config.additional-location=" + folder.toUri())
        .properties(properties)
        .profiles("prod")
        .run("--argument=argument");
  }

  private static List<String> warningsIn(CapturedOutput log) {
    return log.getAll().lines().filter(line -> line.contains("profiles-first")).toList();
  }

  @Test
  void byDefaultWarnsOnceAboutEachShadowedProperty(CapturedOutput log) {
    try (var context = start()) {
      assertThat(context.getEnvironment().resolvePlaceholders(VALUES))
          .isEqualTo("jar shop both argument");

      store.put("shop,prod/later", "etcd-prod");

      await().until(() -> log.getAll().contains("config/shop,prod/later"));
      assertThat(warningsIn(log))
          .satisfiesExactly(
              first ->
                  assertThat(first).contains("shop,prod/packaged", "application-prod.properties"),
              second -> assertThat(second).contains("application,prod/own", "config/shop/own"),
              third -> assertThat(third).contains("shop,prod/later"))
          .noneMatch(line -> line.contains("etcd-prod"));
    }
  }

  @ParameterizedTest
  @CsvSource({"true, etcd-prod shared-prod both argument", "false, jar shop both argument"})
  void settingProfilesFirstChoosesTheOrderAndSilencesTheWarnings(
      boolean profilesFirst, String values, CapturedOutput log) {
    try (var context = start("rondo.etcd.config.profiles-first=" + profilesFirst)) {
      assertThat(context.getEnvironment().resolvePlaceholders(VALUES)).isEqualTo(values);
      assertThat(warningsIn(log)).isEmpty();
    }
  }
}
