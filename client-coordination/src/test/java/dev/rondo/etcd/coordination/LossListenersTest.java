package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.coordination.Election.LeaderTask;
import dev.rondo.etcd.simulation.ApplicationThread;
import dev.rondo.etcd.testing.CapturedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that the holder of a lost lock gets time to stop its work before the client deletes the
 * lock key.
 */
class LossListenersTest extends TwoProcesses {
  private static final Duration LONG_TTL = ofMinutes(1);

  /**
   * A process pause that is long enough to end a session with {@link #LONG_TTL}, although the
   * session's lease still has 5 s left.
   */
  private static final Duration LONG_PAUSE = ofSeconds(55);

  @RegisterExtension final CapturedLog log = new CapturedLog();

  private final List<String> events = new ArrayList<>();
  private final Executor threads = ApplicationThread.executor(cluster.loop(), process);
  private final CoordinationClient threaded =
      first.withTtl(LONG_TTL).with(call -> call.executor(threads));

  @Test
  void revokesTheLeaseOfAnEndedSessionAfterTheListeners() {
    threaded.lock("a").acquire(FOREVER).onLoss(() -> stopWithin(ofSeconds(1)));
    CompletableFuture<?> next = nextHolder();

    endSession();

    assertThat(cluster.runUntil("the next holder", next::isDone)).isLessThan(ofMillis(1_200));
    assertThat(events).containsExactly("stopped", "next holder");
    assertThat(log.text()).doesNotContain("has not finished");
  }

  @Test
  void revokesTheLeaseAfterTwoSecondsIfAListenerIsStuck() {
    threaded.lock("a").acquire(FOREVER).onLoss(() -> stopWithin(FOREVER));
    CompletableFuture<?> next = nextHolder();

    endSession();

    assertThat(cluster.runUntil("the next holder", next::isDone))
        .isBetween(ofSeconds(2), ofMillis(2_200));
    assertThat(log.text()).containsOnlyOnce("an onLoss listener has not finished");
  }

  @Test
  void doesNotWaitForAListenerThatWasRemoved() {
    first
        .withTtl(LONG_TTL)
        .with(call -> call.executor(neverRun -> {}))
        .lock("a")
        .acquire(FOREVER)
        .onLoss(() -> events.add("removed"))
        .close();
    CompletableFuture<?> next = nextHolder();

    endSession();

    assertThat(cluster.runUntil("the next holder", next::isDone)).isLessThan(ofMillis(200));
  }

  @Test
  void deletesAnOverwrittenKeyAfterTheListeners() {
    HeldLock held = threaded.lock("a").acquire(FOREVER);
    held.onLoss(() -> stopWithin(ofSeconds(1)));

    kv.put(held.key().key().utf8(), "without a lease");

    cluster.runUntil("the deletion", () -> cluster.history().current().range("a/").isEmpty());
    assertThat(events).containsExactly("stopped");
  }

  @Test
  void deletesAnOverwrittenKeyAtOnceIfTheListenerClosesTheClient() {
    HeldLock held = threaded.lock("a").acquire(FOREVER);
    held.onLoss(
        () -> {
          stopWithin(MOMENT);
          connection.close();
          events.add("closed");
        });

    kv.put(held.key().key().utf8(), "without a lease");

    assertThat(cluster.runUntil("the close", () -> events.contains("closed")))
        .isLessThan(ofSeconds(1));
    assertThat(cluster.history().current().range("a/")).isEmpty();
  }

  @Test
  void closingTheClientWaitsForAStuckListenerAndThenDeletesTheKey() {
    HeldLock held = threaded.lock("a").acquire(FOREVER);
    held.onLoss(() -> stopWithin(FOREVER));
    kv.put(held.key().key().utf8(), "without a lease");
    cluster.runUntil("the loss", () -> !held.isHeld());

    assertThat(cluster.time(connection::close)).isBetween(ofSeconds(2), ofMillis(2_200));

    assertThat(cluster.history().current().range("a/")).isEmpty();
  }

  @Test
  void aListenerOnADirectExecutorClosesTheClientWithoutWaitingForItself() {
    HeldLock held = first.with(call -> call.executor(Runnable::run)).lock("a").acquire(FOREVER);
    held.onLoss(
        () -> {
          connection.close();
          events.add("closed");
        });

    kv.delete(KeyRange.prefix("a/"));

    assertThat(cluster.runUntil("the close", () -> events.contains("closed")))
        .isLessThan(ofSeconds(1));
  }

  @Test
  void aCampaignResignsAfterTheListenersEvenIfItsTaskEndsFirst() {
    lead(
        threaded,
        leadership -> {
          leadership.onLoss(() -> stopWithin(ofSeconds(1)));
          sleep(FOREVER);
        });
    CompletableFuture<?> next = nextHolder();

    endSession();

    cluster.await(next);
    assertThat(events).containsExactly("stopped", "next holder");
  }

  @Test
  void aLeadersTaskGetsTheSameTimeToStopAsAListener() {
    lead(
        threaded,
        leadership -> {
          try {
            sleep(FOREVER);
          } finally {
            stopWithin(ofSeconds(1));
          }
        });
    CompletableFuture<?> next = nextHolder();

    endSession();

    cluster.await(next);
    assertThat(events).containsExactly("stopped", "next holder");
  }

  @Test
  void leadCallsTheListenersOnceEvenIfTheExecutorIsBlocked() {
    List<Runnable> blocked = new ArrayList<>();
    Election election = first.with(call -> call.executor(blocked::add)).election("a");
    LeaderTask<RuntimeException> task =
        leadership -> {
          leadership.onLoss(() -> events.add("lost"));
          var unused = kv.async().delete(KeyRange.prefix("a/"));
          cluster.runUntil("the loss", () -> !leadership.isHeld());
        };

    assertThatThrownBy(() -> election.lead("first", task)).hasMessageContaining("was lost");

    assertThat(events).containsExactly("lost");
    List.copyOf(blocked).forEach(Runnable::run);
    assertThat(events).containsExactly("lost");
  }

  @Test
  void aLeadershipThatCannotBeConfirmedAfterAFailedGuardIsLost() {
    Election election = first.withTtl(LONG_TTL).election("a");
    LeaderTask<RuntimeException> task =
        leadership -> {
          leadership.onLoss(() -> events.add("lost"));
          cutOffFirst();
          throw EtcdException.of(Code.GUARD_FAILED, WriteOutcome.NOT_APPLIED, "put", "own", null);
        };

    assertThatThrownBy(() -> election.lead("first", task))
        .hasMessageContaining("could not confirm");

    assertThat(events).containsExactly("lost");
  }

  @Test
  void aListenerMayCloseItsCampaign() {
    var campaign = new CompletableFuture<Campaign>();
    campaign.complete(
        lead(
            threaded,
            leadership -> {
              leadership.onLoss(
                  () -> {
                    campaign.join().close();
                    events.add("closed");
                  });
              sleep(FOREVER);
            }));

    kv.delete(KeyRange.prefix("a/"));

    assertThat(cluster.runUntil("the close", () -> events.contains("closed")))
        .isLessThan(ofMillis(2_200));
  }

  @Test
  void closingACampaignIsNotALoss() {
    Campaign campaign =
        lead(
            threaded,
            leadership -> {
              leadership.onLoss(() -> events.add("lost"));
              sleep(FOREVER);
            });

    assertThat(cluster.time(campaign::close)).isLessThan(MOMENT);

    cluster.advance(TTL);
    assertThat(events).isEmpty();
  }

  private Campaign lead(CoordinationClient client, LeaderTask<?> task) {
    Campaign campaign = client.election("a").startCampaign("first", task, threads);
    cluster.runUntil("the leadership", () -> campaign.leadership().isPresent());
    return campaign;
  }

  private CompletableFuture<?> nextHolder() {
    return queueFor(second.lock("a")).thenRun(() -> events.add("next holder"));
  }

  private void endSession() {
    process.pause();
    cluster.advance(LONG_PAUSE);
    process.resume();
  }

  private void stopWithin(Duration time) {
    try {
      sleep(time);
      events.add("stopped");
    } catch (InterruptedException e) {
      events.add("interrupted");
    }
  }

  private void sleep(Duration time) throws InterruptedException {
    Calls.over(connection).scheduler().sleep(time);
  }
}
