package dev.rondo.etcd.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests transactions that read before a restore from a backup, and commit after it. */
@Timeout(180)
class TransactRestoreTest {
  private static final Duration LONG_WAIT = Duration.ofMinutes(1);

  /** The keys in each folder. The last is too large to compare each gap between its keys. */
  private static final Map<String, Integer> FOLDERS = Map.of("one/", 1, "few/", 3, "many/", 100);

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void aKeyThatTheRestoreHasBroughtBackIsAConflict(EtcdBackend backend, @TempDir Path folder) {
    try (EtcdCluster cluster = backend.cluster().start();
        Etcd etcd =
            Etcd.builder()
                .endpoints(cluster.endpoints())
                .calls(call -> call.timeout(LONG_WAIT))
                .build()) {
      KvClient kv = etcd.kv();
      List<KvClient> clients =
          List.of(
              kv.namespace("plain/"), kv.namespace("once/").with(call -> call.exactlyOnce(true)));
      clients.forEach(TransactRestoreTest::fill);
      Path backup = cluster.backUp(folder.resolve("backup"));
      clients.forEach(TransactRestoreTest::freeSeats);
      List<KeyCache> caches = clients.stream().map(each -> each.cache(KeyRange.all())).toList();
      cluster.member(0).kill();

      Map<String, CompletableFuture<Boolean>> booked = new TreeMap<>();
      CountDownLatch haveRead = new CountDownLatch(clients.size() * (FOLDERS.size() + 1));
      for (int i = 0; i < clients.size(); i++) {
        KvClient client = clients.get(i);
        KeyCache cache = caches.get(i);
        booked.put(i + " seat", book(client, cache, KeyRange.key("seat"), "seat", haveRead));
        for (String name : FOLDERS.keySet()) {
          booked.put(
              i + " " + name, book(client, cache, KeyRange.prefix(name), name + "0", haveRead));
        }
      }
      Polling.await("the reads", LONG_WAIT, () -> haveRead.getCount() == 0);
      cluster.restore(backup);

      assertThat(booked.keySet().stream().filter(name -> booked.get(name).join())).isEmpty();
    }
  }

  private static void fill(KvClient kv) {
    kv.put("seat", "ann");
    FOLDERS.forEach(
        (name, size) ->
            kv.txn(
                Txn.of(
                    IntStream.range(0, size)
                        .mapToObj(i -> Op.put(name + i, "ann"))
                        .toArray(Op[]::new))));
  }

  /** Also leaves the backup some revisions behind. */
  private static void freeSeats(KvClient kv) {
    kv.delete("seat");
    FOLDERS.keySet().forEach(name -> kv.delete(name + "0"));
    IntStream.range(0, 20).forEach(i -> kv.put("other", ""));
  }

  private static CompletableFuture<Boolean> book(
      KvClient kv, KeyCache cache, KeyRange read, String seat, CountDownLatch haveRead) {
    return kv.async()
        .transact(
            tx -> {
              tx.readFrom(cache);
              boolean isFree =
                  tx.get(read).stream().noneMatch(found -> found.key().utf8().equals(seat));
              if (isFree) {
                tx.put(seat, "bob");
              }
              haveRead.countDown();
              return isFree;
            });
  }
}
