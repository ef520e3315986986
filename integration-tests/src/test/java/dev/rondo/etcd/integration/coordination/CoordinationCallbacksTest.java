package dev.rondo.etcd.integration.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.coordination.Group;
import dev.rondo.etcd.coordination.GroupMember;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Session;
import dev.rondo.etcd.lease.BoundKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the call settings, futures and listeners of recipes. The test runs their callbacks. */
@Timeout(120)
class CoordinationCallbacksTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private static CompanionCluster cluster;

  private final Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
  private final BlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();
  private final CallSettings settings =
      CallSettings.builder().timeout(LONG).executor(callbacks::add).build();

  @BeforeAll
  static void start() {
    cluster = CompanionCluster.builder().start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void close() {
    etcd.leases().list().forEach(etcd.leases()::revoke);
    etcd.close();
  }

  private <T> T completedByCallbacks(CompletableFuture<T> future) throws InterruptedException {
    assertThat(future).isNotDone();
    while (!future.isDone()) {
      callbacks.take().run();
    }
    return future.join();
  }

  @Test
  void locksAndCountersUseTheSettings() throws InterruptedException {
    var coordination = etcd.coordination().with(settings).with(call -> call.idempotent(true));

    try (HeldLock held = completedByCallbacks(coordination.lock("a").acquireAsync(LONG))) {
      assertThat(held.kv().settings().timeout()).isEqualTo(LONG);
      assertThat(held.kv().settings().isIdempotent()).isTrue();
      assertThat(held.kv().with(settings).settings().isIdempotent()).isFalse();
    }
    assertThat(completedByCallbacks(coordination.counter("count").addAsync(2))).isEqualTo(2);
  }

  @Test
  void opensSessionsAndGroupsWithoutBlocking() throws InterruptedException {
    var async = etcd.coordination().async().with(call -> call.executor(callbacks::add));
    var ofMember = etcd.leases().grant(Duration.ofHours(1)).id();
    etcd.kv().put("known/a", "idle", put -> put.lease(ofMember));

    try (Session session = completedByCallbacks(async.session(LONG));
        Group group = completedByCallbacks(async.group("known"))) {
      assertThat(etcd.leases().list()).containsExactlyInAnyOrder(ofMember, session.lease());
      assertThat(group.members()).isEqualTo(Map.of("a", "idle"));
    }
  }

  @Test
  void aSessionThatIsCancelledAfterItsGrantIsRevoked() throws InterruptedException {
    var session = etcd.coordination().async().with(settings).session(Duration.ofHours(1));
    Runnable completion = callbacks.take(); // the grant has arrived
    assertThat(etcd.leases().list()).hasSize(1);

    assertThat(session.cancel(true)).isTrue();
    completion.run();

    await().atMost(LONG).until(() -> etcd.leases().list().isEmpty());
  }

  @Test
  void aSessionWithTooLargeAMarginIsRevoked() {
    var session = etcd.coordination().async().session(Duration.ofHours(1), Duration.ofHours(1));

    assertThatThrownBy(session::join)
        .cause()
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("margin must be at most");
    await().atMost(LONG).until(() -> etcd.leases().list().isEmpty());
  }

  @Test
  void aLostLockCallsTheListenersThatWereNotRemoved() throws InterruptedException {
    var heard = new ArrayList<String>();
    HeldLock held = etcd.coordination().with(settings).lock("b").acquire(LONG);
    held.onLoss(() -> heard.add("kept"));
    held.onLoss(() -> heard.add("removed")).close();

    etcd.kv().delete(KeyRange.prefix("b/"));
    callbacks.take().run();
    callbacks.take().run();

    assertThat(heard).containsExactly("kept");
  }

  @Test
  void aBoundKeyCallsTheListenersThatWereNotRemoved() throws InterruptedException {
    var heard = new LinkedBlockingQueue<String>();
    var ofLease = new LinkedBlockingQueue<BoundKey>();
    try (Group group = etcd.coordination().group("workers");
        GroupMember member = group.join("a", "idle");
        var lease = etcd.leases().selfHealing(LONG)) {
      member.onKeyStateChange(key -> heard.add("removed")).close();
      member.onKeyStateChange(key -> heard.add("kept"));
      lease.onKeyStateChange(ofLease::add);

      member.update("busy");
      lease.bind("bound", "value");

      assertThat(heard.take()).isEqualTo("kept");
      assertThat(ofLease.take().key().utf8()).isEqualTo("bound");
    }
  }
}
