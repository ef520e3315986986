package dev.rondo.etcd.integration.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Subscription;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.BaseSubscriber;

/** Tests a watch as a {@code Flux} of Reactor. */
@Timeout(120)
class ReactorTest {
  private static final int WRITES = 20; // more than the buffer and what Reactor prefetches

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
  void deliversEachChangeOnceDespiteBackpressureAndAMemberFailure(EtcdBackend backend) {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      KvClient kv = etcd.kv().with(call -> call.exactlyOnce(true));
      Revision start = kv.getWithHeader("key").header().revision().next();
      Flow.Publisher<WatchBatch> publisher =
          kv.watchPublisher(
              KeyRange.key("key"), watch -> watch.startRevision(start).bufferEvents(4));
      AtomicLong serving = new AtomicLong();
      Versions versions =
          JdkFlowAdapter.flowPublisherToFlux(publisher)
              .doOnNext(batch -> serving.set(batch.header().memberId().value()))
              .concatMapIterable(WatchBatch::events, 1)
              .ofType(WatchEvent.Put.class)
              .map(put -> put.kv().version())
              .subscribeWith(new Versions());

      writeUntilPausedAndConsume(kv, versions);
      cluster.memberWithId(serving.get()).kill();
      writeUntilPausedAndConsume(kv, versions);
      versions.dispose();

      assertThat(versions.seen).isEqualTo(LongStream.rangeClosed(1, 2 * WRITES).boxed().toList());
      assertThat(kv.watches()).isEmpty();
    }
  }

  private static void writeUntilPausedAndConsume(KvClient kv, Versions versions) {
    int before = versions.seen.size();
    for (int i = 0; i < WRITES; i++) {
      kv.put("key", "value");
    }
    await().until(() -> kv.watches().get(0).state() == WatchState.BEHIND);
    assertThat(versions.seen).hasSize(before);

    versions.request(WRITES);
    await().until(() -> versions.seen.size() == before + WRITES);
  }

  private static final class Versions extends BaseSubscriber<Long> {
    private final List<Long> seen = new CopyOnWriteArrayList<>();

    @Override
    protected void hookOnSubscribe(Subscription subscription) {} // requests nothing

    @Override
    protected void hookOnNext(Long version) {
      seen.add(version);
    }
  }
}
