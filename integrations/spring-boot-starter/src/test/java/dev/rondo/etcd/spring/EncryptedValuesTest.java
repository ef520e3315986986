package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.core.env.MapPropertySource;

@Slow
@ExtendWith(OutputCaptureExtension.class)
class EncryptedValuesTest {
  @RegisterExtension static final SharedStore store = new SharedStore();

  @TempDir private Path folder;

  /** Returns an application whose packaged file imports etcd, and has these lines. */
  private SpringApplicationBuilder packaging(String... lines) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("shop.properties"),
            Secrets.encryptIn(Shop.IMPORT + "\n" + String.join("\n", lines)));
    return Shop.on(store.endpoints(), "spring.config.additional-location=" + file.toUri())
        .properties(Secrets.properties());
  }

  @Test
  void aJasyptValueInALiveRecordStaysDecryptedWhenAnotherKeyChanges() throws IOException {
    store.put("shop/limits.labels.password", Secrets.jasypt("clear"));

    try (Shop shop = Shop.start(packaging().sources(Secrets.withJasypt()))) {
      store.put("shop/limits.max", 5);
      shop.awaitMax(5);

      assertThat(shop.limits().labels()).containsEntry("password", "clear");
      assertThat(shop.property("limits.labels.password")).isEqualTo("clear");
    }
  }

  @Test
  void logsTheKeyButNotTheValueIfJasyptCannotDecryptIt(CapturedOutput log) throws IOException {
    try (Shop shop = Shop.start(packaging().sources(Secrets.withJasypt()))) {
      store.put("shop/password", "ENC(c2VjcmV0)");

      await()
          .untilAsserted(
              () -> assertThat(log).contains("cannot decrypt password", "config/shop/password"));
      assertThat(shop.property("password")).isNull();
      assertThat(log).doesNotContain("c2VjcmV0");
    }
  }

  @Test
  void etcdValuesStayDecryptedAfterASpringCloudRefresh() throws IOException {
    store.put("shop/password", Secrets.cipher("rotated"));
    store.put("shop/token", "plain");
    var application = packaging("password=<cipher:old>", "token=<cipher:old>", "own=<cipher:own>");

    try (Shop shop = Shop.start(application.sources(CloudRefreshTest.Cloud.class))) {
      assertThat(shop.context().getBean(ContextRefresher.class).refresh()).isEmpty();

      assertThat(shop.context().getEnvironment().resolvePlaceholders("${password} ${token} ${own}"))
          .isEqualTo("rotated plain own");
    }
  }

  @Test
  void fileValuesAddedByARefreshStayDecryptedAfterAnEtcdChange() throws IOException {
    var application = packaging("own=<cipher:own>").sources(CloudRefreshTest.Cloud.class);

    try (Shop shop = Shop.start(application)) {
      packaging("own=<cipher:own>", "#---", "added=<cipher:added>");
      shop.context().getBean(ContextRefresher.class).refresh();
      store.put("shop/limits.max", 5);
      shop.awaitMax(5);

      assertThat(shop.property("added")).isEqualTo("added");
    }
  }

  @Test
  void invalidCiphertextThatSpringNeverDecryptedDoesNotBlockChanges() throws IOException {
    try (Shop shop = Shop.start(packaging("own=<cipher:own>"))) {
      var late = new MapPropertySource("late", Map.of("late", "{cipher}broken"));
      shop.context().getEnvironment().getPropertySources().addLast(late);

      store.put("shop/limits.max", 5);

      shop.awaitMax(5);
      assertThat(shop.property("late")).isEqualTo("{cipher}broken");
    }
  }

  @Test
  void rejectsAChangeThatRemovesTheEncryptionKeyOfOtherValues(CapturedOutput log)
      throws IOException {
    store.put("shop/password", Secrets.cipher("clear"));

    try (Shop shop = Shop.start(packaging())) {
      store.put("shop/encrypt.key", "");

      await().untilAsserted(() -> assertThat(log).contains("cannot decrypt password"));
      assertThat(shop.property("password")).isEqualTo("clear");
    }
  }

  @Test
  void theEndpointsThemselvesMayBeEncrypted() throws IOException {
    store.put("shop/limits.max", 5);
    var application = packaging("rondo.etcd.endpoints=<cipher:" + store.endpoints().get(0) + ">");

    try (Shop shop = Shop.start(application)) {
      assertThat(shop.limits().max()).isEqualTo(5);
    }
  }

  @Test
  void jasyptValuesFromAFileStayDecryptedInALiveRecordAfterARefresh() throws IOException {
    var application = packaging("limits.labels.password=<jasypt:clear>");

    try (Shop shop =
        Shop.start(application.sources(Secrets.withJasypt(), CloudRefreshTest.Cloud.class))) {
      shop.context().getBean(ContextRefresher.class).refresh();

      assertThat(shop.limits().labels()).containsEntry("password", "clear");
    }
  }

  @Test
  void aReaderSeesTheOldOrTheNewValueWhileItMovesBetweenKeys() throws Exception {
    store.put("application/data", "password: one");
    Set<String> seen = ConcurrentHashMap.newKeySet();
    var isDone = new AtomicBoolean();

    try (Shop shop = Shop.start(packaging("password=<cipher:packaged>"))) {
      var reader =
          CompletableFuture.runAsync(
              () -> {
                while (!isDone.get()) {
                  seen.add(String.valueOf(shop.property("password")));
                }
              });
      try {
        for (int max = 2; max < 40; max += 2) {
          move(shop, "application/data", "shop/password", Secrets.cipher("two"), max);
          move(shop, "shop/password", "application/data", "password: one", max + 1);
        }
      } finally {
        isDone.set(true);
      }
      reader.get();
    }

    assertThat(seen).isSubsetOf("one", "two").isNotEmpty();
  }

  private static void move(Shop shop, String from, String to, String value, int max) {
    store
        .kv()
        .txn(
            Txn.of(
                Op.delete("config/" + from),
                Op.put("config/" + to, value),
                Op.put("config/shop/limits.max", "" + max)));
    shop.awaitMax(max);
  }
}
