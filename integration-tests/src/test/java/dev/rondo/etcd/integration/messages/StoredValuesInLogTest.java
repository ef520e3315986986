package dev.rondo.etcd.integration.messages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.jetcd.RondoJetcd;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.testing.CapturedLog;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.election.LeaderResponse;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that the exceptions of codecs and listeners do not put stored values into the log. */
class StoredValuesInLogTest {
  private static final String URL = "postgres://app:hunter2^@db";
  private static final String KEY = "db/main/url";
  private static final KeyRange KEYS = KeyRange.prefix("db/");
  private static final Codec<String> FAILING_CODEC =
      Codec.of(Bytes::utf8, bytes -> URI.create(bytes.utf8()).getHost());

  private static CompanionCluster cluster;

  @RegisterExtension final CapturedLog log = new CapturedLog();

  private final List<Throwable> errors = new CopyOnWriteArrayList<>();
  private Etcd etcd;

  @BeforeAll
  static void startCluster() {
    cluster = CompanionCluster.builder().start();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @BeforeEach
  void connect() {
    etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
    etcd.kv().delete(KEYS);
  }

  @AfterEach
  void disconnect() {
    etcd.close();
  }

  @Test
  void redactsAWatchListenerThatRethrowsInOnError() {
    etcd.kv()
        .watch(
            KEYS,
            new WatchListener() {
              @Override
              public void onBatch(WatchBatch batch) {
                parse();
              }

              @Override
              public void onError(Throwable thrown) {
                rethrow(thrown);
              }
            });

    etcd.kv().put(KEY, URL);

    assertRedacted("on the batch", "the listener of a watch failed;", ".rethrow(");
    assertThat(errors.get(0)).hasMessageContaining(URL);
  }

  @Test
  void redactsACacheListenerThatRethrowsInOnError() {
    etcd.kv()
        .cache(KEYS)
        .onChange(
            new CacheListener() {
              @Override
              public void onChange(CacheBatch batch) {
                parse();
              }

              @Override
              public void onError(Throwable thrown) {
                rethrow(thrown);
              }
            });

    etcd.kv().put(KEY, URL);

    assertRedacted("on the batch", "another exception in onError", ".rethrow(");
    assertThat(errors.get(0)).hasMessageContaining(URL);
  }

  @Test
  void redactsSuppressedExceptionsAndCausesThatFormACycle() {
    var outer = new IllegalStateException(URL);
    outer.initCause(new IOException(URL, outer));
    outer.addSuppressed(new AssertionError(URL));
    etcd.kv()
        .watch(
            KEYS,
            batch ->
                batch.forEachEvent(
                    event -> {
                      throw outer;
                    }));

    etcd.kv().put(KEY, URL);

    await().untilAsserted(() -> assertThat(log.text()).containsPattern("Caused by: .*IOException"));
    assertThat(log.text())
        .containsPattern("Suppressed: .*AssertionError")
        .doesNotContain("hunter2");
  }

  @Test
  void redactsATypedListener() {
    etcd.kv().typed("db/", Codec.utf8()).watch(change -> parse());

    etcd.kv().put(KEY, URL);

    assertRedacted("skipping a change");
  }

  @Test
  void redactsTheCodecOfATypedWatch() {
    etcd.kv().typed("db/", FAILING_CODEC).watch(change -> {});

    etcd.kv().put(KEY, URL);

    assertRedacted("a typed watch skips", KEY);
  }

  @Test
  void redactsTheCodecOfATypedCache() {
    etcd.kv().put(KEY, URL);

    etcd.kv().typed("db/", FAILING_CODEC).cache();

    assertRedacted("a typed cache cannot decode", KEY);
  }

  @Test
  void redactsTheCodecOfAServiceDirectory() {
    etcd.kv().put(KEY, URL);

    etcd.coordination().registry("db/", FAILING_CODEC).directory();

    assertRedacted("skipping an entry of the registry", KEY);
  }

  @Test
  void redactsAServiceDirectoryListener() {
    etcd.kv().put(KEY, URL);

    etcd.coordination().registry("db/", Codec.utf8()).directory().onChange("main", now -> parse());

    assertRedacted("a listener failed");
  }

  @Test
  void redactsAGroupListener() {
    etcd.coordination().group("db").onChange(members -> parse());

    assertRedacted("a cache listener");
  }

  @Test
  void redactsAnElectionObserver() {
    etcd.coordination().election("db").observe(leader -> parse());

    assertRedacted("skipping a change");
  }

  @Test
  void redactsAJetcdWatchListener() {
    etcd.kv().put(KEY, URL);
    try (var jetcd = RondoJetcd.over(etcd)) {
      jetcd.getWatchClient().watch(ByteSequence.from(KEY, UTF_8), response -> parse());

      jetcd.getKVClient().put(ByteSequence.from(KEY, UTF_8), ByteSequence.from(URL, UTF_8)).join();

      assertRedacted("a listener failed");
    }
  }

  @Test
  void redactsAJetcdElectionListener() {
    var leadership = etcd.coordination().election("db").campaign(URL, Duration.ofSeconds(30));
    try (leadership;
        var jetcd = RondoJetcd.over(etcd)) {
      jetcd
          .getElectionClient()
          .observe(
              ByteSequence.from("db", UTF_8),
              new Election.Listener() {
                @Override
                public void onNext(LeaderResponse leader) {
                  parse();
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
              });

      assertRedacted("the listener of an election failed");
    }
  }

  private static void parse() {
    var unused = URI.create(URL);
  }

  private void rethrow(Throwable thrown) {
    errors.add(thrown);
    throw new IllegalStateException(thrown);
  }

  private void assertRedacted(String... warning) {
    await()
        .untilAsserted(
            () -> assertThat(log.text()).contains(warning).contains("URISyntaxException"));
    assertThat(log.text())
        .doesNotContain("hunter2")
        .contains("java.net.URI.create(", "set the logger rondo.unredacted to TRACE");
  }
}
