package dev.rondo.etcd.balancer.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ListenersTest {
  private final Listeners<Integer> listeners = new Listeners<>("numbers");
  private final Queue<Runnable> calls = new ArrayDeque<>();
  private final List<Integer> heard = new ArrayList<>();

  private void runCalls() {
    while (!calls.isEmpty()) {
      calls.remove().run();
    }
  }

  @Test
  void aListenerGetsOnlyFutureEventsUnlessItAsksForTheLatest() {
    List<Integer> fromLatest = new ArrayList<>();
    listeners.publish(1);
    listeners.publish(2);
    listeners.add(heard::add, calls::add);
    listeners.addFromLatest(fromLatest::add, calls::add);

    listeners.publish(3);
    runCalls();

    assertThat(heard).containsExactly(3);
    assertThat(fromLatest).containsExactly(2, 3);
  }

  @Test
  void closingASubscriptionDiscardsItsWaitingEvents() {
    Subscription subscription = listeners.add(heard::add, calls::add);
    listeners.publish(1);

    subscription.close();
    listeners.publish(2);
    runCalls();

    assertThat(heard).isEmpty();
    assertThat(listeners.isEmpty()).isTrue();
  }

  @Test
  void aStuckListenerMissesTheOldestEventsAndDoesNotAffectOthers() {
    Listeners<Integer> bounded = new Listeners<>("numbers", /* maxWaiting= */ 2);
    List<Integer> quick = new ArrayList<>();
    bounded.add(heard::add, calls::add);
    bounded.add(quick::add, Runnable::run);

    IntStream.rangeClosed(1, 5).forEach(bounded::publish);

    assertThat(quick).containsExactly(1, 2, 3, 4, 5);
    assertThat(calls).hasSize(2);
    runCalls();
    assertThat(heard).containsExactly(4, 5);
  }

  @Test
  void aSlowListenerIsNotCalledForAValueThatHasChangedBack() {
    LatestValue<Integer> value = new LatestValue<>();
    value.set(1);
    value.subscribe(heard::add, calls::add);
    runCalls();

    value.set(2);
    value.set(1);
    runCalls();

    assertThat(heard).containsExactly(1);
  }

  @Test
  void listenersThatShareAnExecutorGetEventsInOneOrder() {
    Listeners<Integer> others = new Listeners<>("other numbers");
    listeners.add(heard::add, calls::add);
    others.add(heard::add, calls::add);

    listeners.publish(1);
    others.publish(2);
    listeners.publish(3);
    runCalls();

    assertThat(heard).containsExactly(1, 2, 3);
  }

  @Test
  void aListenerThatIsAddedDuringPublishingGetsEachLaterEventOnceAndInOrder() {
    int last = 10_000;
    listeners.publish(0);
    var publishing =
        CompletableFuture.runAsync(
            () -> IntStream.rangeClosed(1, last).forEach(listeners::publish));

    listeners.addFromLatest(heard::add, new SerialExecutor(Runnable::run));
    publishing.join();

    assertThat(heard).isEqualTo(IntStream.rangeClosed(heard.get(0), last).boxed().toList());
  }
}
