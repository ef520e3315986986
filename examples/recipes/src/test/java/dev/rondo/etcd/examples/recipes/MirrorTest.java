package dev.rondo.etcd.examples.recipes;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the mirror in a thread, between two clusters of one member each. */
class MirrorTest {
  private static final String PREFIX = "app/";
  private static final String CHECKPOINT = "mirrors/app";
  private static final int DESTINATION_REQUEST_BYTES = 512 << 10;

  private static EtcdCluster sourceCluster;
  private static EtcdCluster destinationCluster;
  private static Etcd source;
  private static Etcd destination;

  @BeforeAll
  static void start() {
    sourceCluster = EtcdBackend.real().get(0).cluster().members(1).proxied().start();
    destinationCluster =
        EtcdBackend.real()
            .get(0)
            .cluster()
            .members(1)
            .flag("--max-request-bytes=" + DESTINATION_REQUEST_BYTES)
            .start();
    source = Etcd.builder().endpoints(sourceCluster.member(0).directEndpoint()).build();
    destination = Etcd.builder().endpoints(destinationCluster.endpoints()).build();
  }

  @AfterAll
  static void stop() {
    if (destination != null) { // there is none if the tests are skipped
      source.close();
      destination.close();
      sourceCluster.close();
      destinationCluster.close();
    }
  }

  @BeforeEach
  void clear() {
    source.kv().delete(KeyRange.all());
    destination.kv().delete(KeyRange.all());
  }

  @Test
  void copiesOnlyThePrefixAndFollowsItsChanges() {
    source.kv().putAll(Map.of(PREFIX, "the prefix itself", "app/a", "1", "app0", "outside"));
    source.kv().put(Bytes.utf8(PREFIX).append(Bytes.of((byte) 0xff, (byte) 0)), Bytes.EMPTY);
    destination.kv().put("app0", "stays");

    try (var mirror = new Running(false)) {
      mirror.awaitEqual();
      source.kv().txn(Txn.of(Op.delete("app/a"), Op.put("app/b", "1")));
      mirror.awaitEqual();
    }

    assertThat(destination.kv().get("app0").orElseThrow().value().utf8()).isEqualTo("stays");
  }

  @Test
  void resumesWithTheLastChangeOfEachKeyInBatchesAboveEtcdsLimits() {
    source.kv().putAll(keys("app/old/", 1_000, "old"));
    mirrorOnce();
    source.kv().delete(KeyRange.prefix("app/old/")); // one revision with 1,000 changes
    source.kv().put("app/old/7", "back");
    source.kv().put("app/brief", "1");
    source.kv().delete("app/brief");
    source.kv().txn(Txn.of(large("app/x"), large("app/y"), large("app/z")));

    mirrorOnce();

    assertThat(contents(destination)).hasSize(4);
  }

  private static Op large(String key) {
    return Op.put(key, "x".repeat(DESTINATION_REQUEST_BYTES / 2));
  }

  @Test
  void writesOnlyTheDifferencesAfterACompactionWhileItWasDisconnected() {
    source.kv().putAll(keys("app/m/", 900, "same"));
    source.kv().putAll(keys("app/n/", 1_100, "deleted"));
    source.kv().putAll(Map.of("app/a", "first", "app/z", "last"));
    try (var mirror = new Running(false)) {
      mirror.awaitEqual();
      var before = destination.kv().get(KeyRange.prefix("app/m/")).kvs();

      sourceCluster.member(0).proxy().refuse();
      source.kv().delete(KeyRange.prefix("app/n/"));
      source.kv().delete("app/a");
      source.kv().delete("app/z");
      source.kv().compact(source.kv().put("app/b", "new").header().revision());
      sourceCluster.member(0).proxy().accept();

      mirror.awaitEqual();
      assertThat(destination.kv().get(KeyRange.prefix("app/m/")).kvs()).isEqualTo(before);
    }
  }

  @Test
  void copiesAKeyWithoutItsLeaseAndDeletesItWhenTheLeaseEnds() {
    var lease = source.leases().grant(Duration.ofMinutes(10)).id();
    source.kv().put("app/a", "1", put -> put.lease(lease));
    destination.kv().put("app/a", "1", put -> put.ttl(Duration.ofMinutes(10)));

    try (var mirror = new Running(true)) {
      mirror.awaitEqual();
      assertThat(destination.kv().get("app/a").orElseThrow().lease().isNone()).isTrue();

      source.leases().revoke(lease);
      mirror.awaitEqual();
    }
    assertThat(contents(destination)).isEmpty();
  }

  @Test
  void stopsAtARejectedWriteWithoutMovingTheCheckpoint() {
    try (var mirror = new Running(false)) {
      mirror.awaitEqual();
      long before = checkpoint(destination);

      source.kv().put("app/large", "x".repeat(DESTINATION_REQUEST_BYTES + 1));

      assertThat(mirror.awaitCode()).isEqualTo(Code.REQUEST_TOO_LARGE);
      assertThat(checkpoint(destination)).isEqualTo(before);
    }
  }

  @Test
  void savesNoRevisionBeforeTheLastPageOfAFullCopy() {
    mirrorOnce();
    source.kv().putAll(keys("app/m/", 900, "small"));
    var large = source.kv().put("app/z", "x".repeat(DESTINATION_REQUEST_BYTES + 1));
    source.kv().compact(large.header().revision());

    try (var mirror = new Running(false)) {
      assertThat(mirror.awaitCode()).isEqualTo(Code.REQUEST_TOO_LARGE);
    }

    assertThat(contents(destination)).isNotEmpty();
    assertThat(checkpoint(destination)).isZero();
    source.kv().delete("app/z");
    mirrorOnce();
  }

  @Test
  void onlyOneOfTwoMirrorsWithTheSameCheckpointKeyContinues() {
    mirrorOnce();
    try (var first = new Running(false);
        var second = new Running(false)) {
      await()
          .until(
              () -> {
                source.kv().put("app/a", "written until a mirror stops");
                return first.failure.isDone() || second.failure.isDone();
              });

      boolean firstStopped = first.failure.isDone();
      assertThat((firstStopped ? first : second).awaitCode()).isEqualTo(Code.GUARD_FAILED);
      (firstStopped ? second : first).awaitEqual();
    }
  }

  @Test
  void rejectsTheSameClusterAtAnotherAddress() {
    try (Etcd same = Etcd.builder().endpoints(sourceCluster.endpoints()).build()) {
      assertThatThrownBy(() -> new Mirror(source, same, PREFIX, CHECKPOINT).run(true))
          .hasMessageContaining("the same cluster");
    }
    assertThat(source.kv().get(KeyRange.all()).kvs()).isEmpty();
  }

  @Test
  void rejectsACheckpointKeyUnderThePrefix() {
    assertThatThrownBy(() -> new Mirror(source, destination, PREFIX, "app/checkpoint"))
        .hasMessageContaining("outside the prefix");
  }

  @Test
  void replacesKeysThatItDidNotWriteOnlyWithOverwrite() {
    destination.kv().put("app/a", "precious");

    assertRejected("no checkpoint");

    try (var mirror = new Running(true)) {
      mirror.awaitEqual();
    }
    assertThat(contents(destination)).isEmpty();
  }

  @Test
  void rejectsACheckpointOfAnotherPrefixOrClusterOrFromTheFuture() {
    source.kv().put("app/a", "1");
    mirrorOnce();
    String valid = destination.kv().get(CHECKPOINT).orElseThrow().value().utf8();

    for (String invalid :
        new String[] {
          valid.replace(PREFIX, "other/"), valid.replaceAll("\\w+$", "1234"), "-" + valid, ""
        }) {
      destination.kv().put(CHECKPOINT, invalid);
      assertRejected("does not hold a checkpoint of app/ in cluster");
    }
    destination.kv().put(CHECKPOINT, "1000" + valid);
    assertRejected("the source is behind the checkpoint");
  }

  @Test
  @FullRun.Scenarios
  void stopsAndKeepsTheDestinationWhenTheSourceIsRestored(@TempDir Path directory) {
    try (EtcdCluster cluster = EtcdBackend.real().get(0).cluster().members(1).start();
        Etcd restored = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      Path empty = cluster.backUp(directory.resolve("backup.db"));
      IntStream.range(0, 10).forEach(i -> restored.kv().put("app/" + i, "precious"));
      try (var mirror = new Running(cluster, false)) {
        await().until(() -> checkpoint(destination) > 0);

        cluster.restore(empty);

        assertThat(mirror.awaitFailure()).hasMessageContaining("the source's data was replaced");
      }
      IntStream.range(0, 20).forEach(i -> restored.kv().put("other", "passes the checkpoint"));
      try (var mirror = new Running(cluster, false)) {
        assertThat(mirror.awaitFailure()).hasMessageContaining("does not hold a checkpoint");
      }
      assertThat(contents(destination)).hasSize(10);
    }
  }

  private static void assertRejected(String reason) {
    var keys = destination.kv().get(KeyRange.interval("a", "z")).kvs();
    try (var mirror = new Running(false)) {
      assertThat(mirror.awaitFailure()).hasMessageContainingAll(reason, "--overwrite");
    }
    assertThat(destination.kv().get(KeyRange.interval("a", "z")).kvs()).isEqualTo(keys);
  }

  private static void mirrorOnce() {
    try (var mirror = new Running(false)) {
      mirror.awaitEqual();
    }
  }

  static Map<String, String> keys(String prefix, int count, String value) {
    return IntStream.range(0, count).boxed().collect(toMap(i -> prefix + i, i -> value));
  }

  static Map<Bytes, Bytes> contents(Etcd etcd) {
    return etcd.kv().scan(KeyRange.prefix(PREFIX)).stream()
        .collect(toMap(KeyValue::key, KeyValue::value));
  }

  private static long checkpoint(Etcd etcd) {
    return etcd.kv()
        .get(CHECKPOINT)
        .map(stored -> Long.parseLong(stored.value().utf8().split(" ", -1)[0]))
        .orElse(0L);
  }

  /** A mirror with its own thread and clients. */
  private static final class Running implements AutoCloseable {
    private final CompletableFuture<RuntimeException> failure = new CompletableFuture<>();
    private final Thread thread;

    Running(boolean overwrite) {
      this(sourceCluster, overwrite);
    }

    Running(EtcdCluster cluster, boolean overwrite) {
      thread = new Thread(() -> run(cluster, overwrite), "mirror");
      thread.start();
    }

    private void run(EtcdCluster cluster, boolean overwrite) {
      try (Etcd from = Etcd.builder().endpoints(cluster.endpoints()).build();
          Etcd to = Etcd.builder().endpoints(destinationCluster.endpoints()).build()) {
        new Mirror(from, to, PREFIX, CHECKPOINT).run(overwrite);
      } catch (RuntimeException e) {
        failure.complete(e);
      }
    }

    /** Waits until the checkpoint has reached the source's revision, and compares the keys. */
    void awaitEqual() {
      long revision = source.kv().getWithHeader(PREFIX).header().revision().value();
      await().until(() -> failure.isDone() || checkpoint(destination) == revision);
      assertThat(failure).isNotDone();
      assertThat(contents(destination)).isEqualTo(contents(source));
    }

    RuntimeException awaitFailure() {
      await().until(failure::isDone);
      return failure.join();
    }

    Code awaitCode() {
      return ((EtcdException) awaitFailure()).code();
    }

    @Override
    public void close() {
      thread.interrupt();
      await().until(() -> !thread.isAlive());
    }
  }
}
