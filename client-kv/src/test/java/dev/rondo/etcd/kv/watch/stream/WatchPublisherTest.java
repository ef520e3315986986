package dev.rondo.etcd.kv.watch.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.kv.watch.WatchStatus;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.testing.CapturedLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests on simulated time what the subscriber of a watch receives. */
class WatchPublisherTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final Connection connection = cluster.connect();
  private final KvClient kv = KvClient.over(connection).namespace("app/");
  private RecordingSubscriber subscriber = new RecordingSubscriber();

  @Test
  void eachSubscriptionHasAWatchUntilItIsCancelled() {
    Flow.Publisher<WatchBatch> publisher = kv.watchPublisher(KeyRange.all());
    settle();
    assertThat(watchedOnServers()).isEmpty();

    publisher.subscribe(subscriber);
    publisher.subscribe(new RecordingSubscriber());
    settle();
    assertThat(watchedOnServers()).hasSize(2);

    subscriber.subscription.join().cancel();
    settle();
    assertThat(watchedOnServers()).hasSize(1);
    assertThat(subscriber.errors).isEmpty();
  }

  @Test
  void withoutDemandTheWatchPausesAndLosesNothing() {
    subscribe(options -> options.bufferEvents(2));
    put("a", "b", "c", "d");
    assertThat(kv.watches()).extracting(WatchStatus::state).containsExactly(WatchState.BEHIND);

    request(1);
    assertThat(subscriber.changedKeys()).containsExactly("a");

    request(Long.MAX_VALUE);
    assertThat(subscriber.changedKeys()).containsExactly("a", "b", "c", "d");
  }

  @Test
  void theCurrentContentsWaitForDemandBeyondTheTimeout() {
    put("a", "b");
    subscribe(options -> options.currentFirst().bufferEvents(1));
    put("c");
    cluster.advance(Duration.ofMinutes(1));

    request(3);

    assertThat(resyncedKeys()).containsExactly("a", "b");
    assertThat(subscriber.changedKeys()).containsExactly("c");
    assertThat(subscriber.errors).isEmpty();
  }

  @Test
  void aCompactionWithoutDemandFailsTheSubscription() {
    subscribe(options -> options.bufferEvents(1));
    put("a", "b", "c");
    compact();

    request(Long.MAX_VALUE);

    assertThat(subscriber.changedKeys()).containsExactly("a");
    assertThat(errorCodes()).containsExactly(Code.COMPACTED);
  }

  @Test
  void aCompactionWithoutDemandTriggersAResyncIfEnabled() {
    subscribe(options -> options.bufferEvents(1).resyncWhenCompacted());
    put("a", "b", "c");
    compact();

    request(Long.MAX_VALUE);

    assertThat(resyncedKeys()).containsExactly("a", "b", "c");
    assertThat(subscriber.errors).isEmpty();
  }

  @Test
  void onErrorFollowsTheBufferedBatchesAndNeedsNoDemand() {
    subscribe(options -> {});
    put("a");
    connection.close();
    settle();
    assertThat(subscriber.errors).isEmpty();

    request(1);

    assertThat(subscriber.changedKeys()).containsExactly("a");
    assertThat(errorCodes()).containsExactly(Code.CLOSED);
  }

  @Test
  void aWatchThatIsNotCreatedFailsAtTheTimeout() {
    cluster.members().forEach(SimulatedMember::kill);

    kv.async().watchPublisher(KeyRange.all()).subscribe(subscriber);
    Duration took = cluster.runUntil("it fails", () -> !subscriber.errors.isEmpty());

    assertThat(took).isCloseTo(kv.settings().timeout(), Duration.ofMillis(5));
    assertThat(errorCodes()).containsExactly(Code.UNAVAILABLE);
  }

  @Test
  void aSubscriptionCanBeCancelledBeforeItsWatchIsCreated() {
    cluster.members().forEach(SimulatedMember::freeze);
    subscribe(options -> {});

    subscriber.subscription.join().cancel();
    cluster.members().forEach(SimulatedMember::heal);
    cluster.advance(Duration.ofMinutes(1));

    assertThat(watchedOnServers()).isEmpty();
    assertThat(subscriber.errors).isEmpty();
  }

  @Test
  void aSubscriberThatThrowsIsLoggedAndCancelled() {
    subscriber =
        new RecordingSubscriber() {
          @Override
          public void onNext(WatchBatch batch) {
            super.onNext(batch);
            throw new IllegalStateException("broken");
          }
        };
    subscribe(options -> {});
    put("a", "b");

    request(2);

    assertThat(subscriber.changedKeys()).containsExactly("a");
    assertThat(subscriber.errors).isEmpty();
    assertThat(watchedOnServers()).isEmpty();
    assertThat(log.text())
        .contains("the subscriber of a watch failed", "IllegalStateException")
        .doesNotContain("broken");
  }

  private void subscribe(Consumer<WatchOptions> options) {
    kv.watchPublisher(KeyRange.all(), options).subscribe(subscriber);
    settle();
  }

  private void request(long batches) {
    subscriber.subscription.join().request(batches);
    settle();
  }

  private void put(String... keys) {
    for (String key : keys) {
      kv.put(key, "value");
      settle();
    }
  }

  private void compact() {
    cluster.consensus().compact(cluster.history().current().revision());
    settle();
  }

  private void settle() {
    cluster.advance(Duration.ofSeconds(1));
  }

  private List<String> watchedOnServers() {
    return cluster.members().stream().flatMap(member -> member.watchedKeys().stream()).toList();
  }

  private List<String> resyncedKeys() {
    return subscriber.events.stream()
        .filter(WatchEvent.Resynced.class::isInstance)
        .flatMap(page -> ((WatchEvent.Resynced) page).kvs().stream())
        .map(found -> found.key().utf8())
        .toList();
  }

  private List<Code> errorCodes() {
    return subscriber.errors.stream().map(error -> ((EtcdException) error).code()).toList();
  }
}
