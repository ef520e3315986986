package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.refresh.ContextRefresher;

/**
 * With Spring Cloud's bootstrap context, which sees the arguments but not the application's files.
 * It runs before the application and for each refresh, and decrypts in its own way.
 */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class LegacyBootstrapTest {
  @RegisterExtension static final SharedStore store = new SharedStore();

  @TempDir private Path folder;

  private final String endpoints = "rondo.etcd.endpoints=" + store.endpoints().get(0);

  private Shop start(String packaged, String... more) throws IOException {
    Files.writeString(folder.resolve("application.properties"), Secrets.encryptIn(packaged));
    String[] arguments =
        Stream.concat(
                Stream.of(
                    "spring.cloud.bootstrap.enabled=true",
                    "spring.config.additional-location=" + folder.toUri(),
                    Shop.IMPORT,
                    Secrets.properties()[0]),
                Stream.of(more))
            .map(argument -> "--" + argument)
            .toArray(String[]::new);
    return new SpringApplicationBuilder(Shop.Beans.class, CloudRefreshTest.Cloud.class)
        .registerShutdownHook(false)
        .run(arguments)
        .getBean(Shop.class);
  }

  @Test
  void theEndpointsMayBeSetInAFileThatTheBootstrapContextDoesNotRead() throws IOException {
    store.put("shop/password", Secrets.cipher("first"));

    try (Shop shop = start(endpoints + "\nown=<cipher:own>")) {
      assertThat(shop.property("password")).isEqualTo("first");
      store.put("shop/password", Secrets.cipher("second"));

      await().until(() -> shop.property("password"), "second"::equals);
      assertThat(shop.property("own")).isEqualTo("own");
    }
  }

  @Test
  void theFoldersOfTheBootstrapContextDoNotReachTheApplication() throws IOException {
    store.put("application,default/plain", "of no profile");
    store.put("application,default/secret", Secrets.cipher("of no profile"));

    try (Shop shop = start("spring.profiles.active=prod", endpoints)) {
      assertThat(shop.property("plain")).isNull();
      assertThat(shop.property("secret")).isNull();
    }
  }

  @Test
  void aRefreshKeepsTheDecryptedValuesOfTheLastGoodRevision(CapturedOutput log) throws IOException {
    store.put("application/password", Secrets.cipher("shared"));
    store.put("application/limits.step", Secrets.cipher("2"));
    store.put("shop/password", "own");
    store.put("shop/limits.max", Secrets.cipher("5"));

    try (Shop shop = start("", endpoints)) {
      store
          .kv()
          .putAll(
              Map.of(
                  "config/shop/limits.min",
                  "text",
                  "config/application/limits.step",
                  Secrets.cipher("3")));
      await().untilAsserted(() -> assertThat(log).contains("last good"));
      shop.context().getBean(ContextRefresher.class).refresh();

      assertThat(shop.property("password")).isEqualTo("own");
      assertThat(shop.context().getBean(LimitsBean.class))
          .extracting(LimitsBean::getMax, LimitsBean::getStep)
          .containsExactly(5, 2);
    }
  }

  @Test
  void logsTheKeyButNotTheValueOfInvalidCiphertext(CapturedOutput log) throws IOException {
    try (Shop shop = start(endpoints)) {
      store.put("shop/password", "{cipher}s3cr3t");

      await()
          .untilAsserted(
              () -> assertThat(log).contains("cannot decrypt password", "config/shop/password"));
      assertThat(shop.property("password")).isNull();
      assertThat(log).doesNotContain("s3cr3t");
    }
  }
}
