package dev.rondo.etcd.kv.watch.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.testing.Slow;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests over real sockets on which threads the subscribers of a watch publisher run. */
@Slow
@Timeout(60)
class PublisherOverConnectionTest {
  private static final int SUBSCRIBERS = 500;

  @AutoClose("shutdown")
  private final ExecutorService oneThread =
      Executors.newSingleThreadExecutor(task -> new Thread(task, "application"));

  @Test
  void subscribersWithoutDemandHoldNoThreads() {
    try (WatchServers given = new WatchServers()) {
      long before = clientThreads();

      subscribeWithABatchWaiting(given);

      assertThat(clientThreads() - before).isLessThan(SUBSCRIBERS / 10);
    }
  }

  @Test
  void oneThreadOfTheApplicationServesAllSubscribersAndOtherCalls() {
    List<RecordingSubscriber> subscribers;
    try (WatchServers given = new WatchServers(builder -> builder.executor(oneThread))) {
      subscribers = subscribeWithABatchWaiting(given);

      var read = given.kv.async().get("a");
      await().until(read::isDone);
      assertThat(read.join()).isPresent();

      subscribers.forEach(each -> each.subscription.join().request(Long.MAX_VALUE));
    }

    await().until(() -> subscribers.stream().noneMatch(each -> each.errors.isEmpty()));
    for (RecordingSubscriber each : subscribers) {
      assertThat(each.changedKeys()).containsExactly("a");
      assertThat(each.threads).containsOnly("application");
    }
  }

  private static List<RecordingSubscriber> subscribeWithABatchWaiting(WatchServers given) {
    List<RecordingSubscriber> subscribers =
        Stream.generate(RecordingSubscriber::new).limit(SUBSCRIBERS).toList();
    subscribers.forEach(given.kv.watchPublisher(KeyRange.all())::subscribe);
    await()
        .untilAsserted(
            () ->
                assertThat(given.kv.watches())
                    .hasSize(SUBSCRIBERS)
                    .allMatch(watch -> watch.state() == WatchState.ACTIVE));
    given.put("a");
    await().until(() -> given.kv.watches().stream().allMatch(watch -> watch.bufferedEvents() == 1));
    return subscribers;
  }

  private static long clientThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("rondo"))
        .count();
  }
}
