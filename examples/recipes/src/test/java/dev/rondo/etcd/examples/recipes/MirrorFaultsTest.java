package dev.rondo.etcd.examples.recipes;

import static dev.rondo.etcd.examples.recipes.MirrorTest.contents;
import static dev.rondo.etcd.examples.recipes.MirrorTest.keys;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Runs the mirror as a process between two clusters of three members, under constant writes. */
@FullRun.Scenarios
class MirrorFaultsTest {
  private static final int KEYS = 6_000;

  @AutoClose
  private final EtcdCluster from = EtcdBackend.real().get(0).cluster().members(3).start();

  @AutoClose private final EtcdCluster to = EtcdBackend.real().get(0).cluster().members(3).start();
  @AutoClose private final Etcd source = client(from);
  @AutoClose private final Etcd destination = client(to);
  private final AtomicBoolean isWriting = new AtomicBoolean(true);

  @Test
  @SuppressWarnings("try") // the watch only needs to run
  void endsEqualAndNeverDeletesAKeyThatStayedAfterCrashesACompactionAndKilledLeaders()
      throws IOException {
    source.kv().putAll(keys("app/stays/", KEYS, "first"));
    source.kv().putAll(keys("app/stays/5/goes/", 500, "first"));
    source.kv().putAll(keys("app/z/goes/", 500, "first"));
    Queue<WatchEvent> seen = new ConcurrentLinkedQueue<>();
    var writer = CompletableFuture.runAsync(this::write, task -> new Thread(task).start());

    try (var watch =
        destination.kv().watch(KeyRange.prefix("app/"), batch -> seen.addAll(batch.events()))) {
      try (var mirror = startMirror()) { // closing it sends SIGKILL
        mirror.awaitOutput("keys to go");
      }
      try (var mirror = startMirror()) {
        mirror.awaitOutput(" deleted");
      }
      try (var mirror = startMirror()) {
        mirror.awaitOutput("resuming after revision");
        mirror.awaitOutput(" deleted");
      }

      source.kv().delete(KeyRange.prefix("app/stays/5/goes/"));
      source.kv().delete(KeyRange.prefix("app/z/goes/"));
      source.kv().compact(source.kv().put("app/a", "new").header().revision());
      try (var mirror = startMirror()) {
        mirror.awaitOutput("keys to go");
      }
      try (var mirror = startMirror()) {
        mirror.awaitOutput(" deleted");
        from.awaitLeader().kill();
        awaitMirrored("app/after-the-source-leader");
        to.awaitLeader().kill();
        awaitMirrored("app/after-the-destination-leader");
        isWriting.set(false);
        writer.join();
        awaitMirrored("app/last");
        await().untilAsserted(() -> assertThat(contents(destination)).isEqualTo(contents(source)));
      }
      destination.kv().put("app/end", "");
      await().until(() -> seen.stream().anyMatch(event -> isPutOf("app/end", event)));
    } finally {
      isWriting.set(false);
    }

    assertThat(seen)
        .filteredOn(WatchEvent.Delete.class::isInstance)
        .map(event -> ((WatchEvent.Delete) event).key().utf8())
        .contains("app/stays/5/goes/0", "app/z/goes/0")
        .allMatch(key -> key.contains("/goes/"));
  }

  /** Updates the keys that stay, and creates and deletes other keys between them. */
  private void write() {
    Random random = new Random(1);
    for (int i = 0; isWriting.get(); i++) {
      source.kv().put("app/stays/" + random.nextInt(KEYS), "update " + i);
      String brief = "app/stays/" + random.nextInt(50) * 99 + "/goes/brief";
      if (source.kv().delete(brief).deleted() == 0) {
        source.kv().put(brief, "update " + i);
      }
    }
  }

  private void awaitMirrored(String key) {
    source.kv().put(key, "");
    await().until(() -> destination.kv().get(key).isPresent());
  }

  private static boolean isPutOf(String key, WatchEvent event) {
    return event instanceof WatchEvent.Put put && put.key().utf8().equals(key);
  }

  private RecipeProcess startMirror() throws IOException {
    return new RecipeProcess(
        Mirror.class, from.endpoints(), String.join(",", to.endpoints()), "app/", "mirrors/app");
  }

  private static Etcd client(EtcdCluster cluster) {
    return Etcd.builder().endpoints(cluster.endpoints()).exactlyOnce().build();
  }
}
