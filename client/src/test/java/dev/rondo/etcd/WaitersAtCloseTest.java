package dev.rondo.etcd;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.coordination.Campaign;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.simulation.ApplicationThread;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time what closing the client does to acquisitions that are still waiting. */
class WaitersAtCloseTest {
  private static final Duration MOMENT = ofMillis(200);
  private static final Duration FOREVER = ofMinutes(5);

  private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedProcess process = cluster.newProcess();
  private final Etcd etcd = process.connect(Etcd.builder());
  private final Etcd other = cluster.newProcess().connect(Etcd.builder());
  private final CoordinationClient coordination = etcd.coordination();

  @AfterEach
  void close() {
    etcd.close();
    other.close();
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removesTheKeysOfWaitersAndKeepsTheKeysOfHolders(boolean isGraceful) {
    other.coordination().lock("locks/a").acquire(FOREVER);
    other.coordination().election("locks/e").campaign("other", FOREVER);
    coordination.semaphore("locks/s", 2).acquire(FOREVER);
    coordination.semaphore("locks/s", 2).acquire(FOREVER);
    coordination.election("locks/led").campaign("me", FOREVER);
    List<KeyValue> holders = keys();
    List<CompletableFuture<?>> waiters = new ArrayList<>();
    for (int i = 0; i < 20; i++) { // enough for a mirror of the queue
      waiters.add(coordination.lock("locks/a").acquireAsync(FOREVER));
    }
    waiters.add(etcd.namespace("locks/").coordination().readLock("a").tryAcquireAsync(FOREVER));
    waiters.add(coordination.semaphore("locks/s", 2).acquireAsync(FOREVER));
    waiters.add(coordination.election("locks/e").campaignAsync("me", FOREVER));
    Campaign campaign =
        coordination
            .election("locks/e")
            .startCampaign(
                "me", leadership -> {}, ApplicationThread.executor(cluster.loop(), process));
    cluster.advance(ofSeconds(1));
    assertThat(keys()).hasSize(holders.size() + waiters.size() + 1);

    Duration closing = cluster.time(isGraceful ? () -> etcd.close(FOREVER) : etcd::close);

    assertThat(keys()).isEqualTo(holders);
    assertThat(closing).isLessThan(MOMENT);
    cluster.advance(MOMENT);
    assertThat(campaign.isRunning()).isFalse();
    for (CompletableFuture<?> waiter : waiters) {
      assertThatThrownBy(() -> waiter.getNow(null))
          .cause()
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.CLOSED));
    }
  }

  @Test
  void removesAKeyWhosePutIsStillInFlight() {
    other.coordination().lock("locks/a").acquire(FOREVER);
    coordination.lock("locks/opens-the-session").acquire(FOREVER).close();
    List<KeyValue> holders = keys();
    long revision = cluster.history().current().revision();
    var unused = coordination.lock("locks/a").acquireAsync(FOREVER);
    cluster.runUntil("the put", () -> cluster.history().current().revision() > revision);

    etcd.close();

    assertThat(keys()).isEqualTo(holders);
  }

  @Test
  void takesNoTimeWithoutWaiters() {
    coordination.lock("locks/released").acquire(FOREVER).close();
    CompletableFuture<HeldLock> held = coordination.lock("locks/held").acquireAsync(FOREVER);
    cluster.await(held);

    assertThat(cluster.time(etcd::close)).isZero();
  }

  @Test
  void waitsTwoSecondsForAllWaitersWithoutAQuorum() {
    queueBehindTheOtherClient();
    cluster.followers().forEach(SimulatedMember::kill);

    assertThat(cluster.time(etcd::close)).isEqualTo(ofSeconds(2));
  }

  @Test
  void doesNotWaitWhileNoMemberIsConnected() {
    queueBehindTheOtherClient();
    cluster.members().forEach(SimulatedMember::kill);
    cluster.advance(MOMENT);

    assertThat(cluster.time(etcd::close)).isZero();
  }

  private void queueBehindTheOtherClient() {
    for (String name : List.of("locks/a", "locks/b")) {
      other.coordination().lock(name).acquire(FOREVER);
      var unused = coordination.lock(name).acquireAsync(FOREVER);
    }
    cluster.advance(MOMENT);
    assertThat(keys()).hasSize(4);
  }

  private List<KeyValue> keys() {
    return other.kv().get(KeyRange.prefix("locks/")).kvs();
  }
}
