package dev.rondo.etcd.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.jetcd.RondoJetcd;
import io.etcd.jetcd.ByteSequence;
import io.netty.util.internal.InternalThreadLocalMap;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Netty leaves a thread-local map in each thread that sends a request. Tomcat never replaces the
 * thread that undeploys an application, so a map there keeps the application's class loader.
 */
class ClosingThreadTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final KeyRange KEYS = KeyRange.prefix("a");

  @AutoClose private static final CompanionCluster CLUSTER = CompanionCluster.builder().start();

  @AutoClose
  private final Etcd etcd =
      Etcd.builder()
          .endpoints(CLUSTER.endpoints())
          .calls(call -> call.exactlyOnce(true).batching(true))
          .build();

  static Stream<Named<Function<Etcd, AutoCloseable>>> resources() {
    return Stream.of(
        Named.of("the client", etcd -> etcd),
        Named.of("the client, gracefully", etcd -> () -> etcd.close(LONG)),
        Named.of("a kept lease", etcd -> etcd.leases().keep(LONG)),
        Named.of("a self-healing lease", ClosingThreadTest::leaseWithKey),
        Named.of("a session", etcd -> etcd.coordination().session(LONG)),
        Named.of("a lock", etcd -> etcd.coordination().lock("lock").acquire(LONG)),
        Named.of("a group member", etcd -> etcd.coordination().group("group").join("a", "b")),
        Named.of("a registration", ClosingThreadTest::registration),
        Named.of("a watch", etcd -> etcd.kv().watch(KEYS, batch -> {})),
        Named.of("an iterator", etcd -> etcd.kv().watchIterator(KEYS)),
        Named.of("a cache", etcd -> etcd.kv().cache(KEYS)),
        Named.of("jetcd's client", ClosingThreadTest::watchingJetcd));
  }

  private static AutoCloseable leaseWithKey(Etcd etcd) {
    var lease = etcd.leases().selfHealing(LONG);
    lease.bind(Bytes.utf8("bound"), Bytes.EMPTY);
    return lease;
  }

  private static AutoCloseable registration(Etcd etcd) {
    var registration =
        etcd.coordination().registry("services", Codec.utf8()).register("a", "b", "c");
    await().until(() -> !etcd.kv().get(KeyRange.prefix("services")).kvs().isEmpty());
    return registration;
  }

  private static AutoCloseable watchingJetcd(Etcd etcd) {
    var client = RondoJetcd.over(etcd);
    var key = ByteSequence.from(new byte[] {'a'});
    client.getWatchClient().watch(key, response -> {});
    client.getKVClient().put(key, key).join(); // waits for the watch
    return client;
  }

  @ParameterizedTest
  @MethodSource("resources")
  void closingLeavesNoNettyThreadLocalsInTheCallingThread(Function<Etcd, AutoCloseable> open)
      throws Exception {
    etcd.kv().put("takes a slot", "");
    etcd.kv().watch(KEYS, batch -> {}); // keeps the stream open when another watch is closed
    AutoCloseable resource = open.apply(etcd);
    var closing =
        new FutureTask<>(
            () -> {
              resource.close();
              return InternalThreadLocalMap.getIfSet();
            });

    new Thread(closing).start();

    assertThat(closing.get()).isNull();
  }
}
