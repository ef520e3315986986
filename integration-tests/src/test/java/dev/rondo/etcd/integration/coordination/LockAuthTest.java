package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.EventLoss;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.wire.WatchRequest;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests locks of a user who may write some keys only. */
class LockAuthTest {
  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  void aLockNeedsThePermissionForItsKeys(EtcdBackend backend) {
    try (Guarded guarded = Guarded.start(backend);
        var alice = guarded.alice();
        var root = guarded.root()) {
      try (HeldLock held = alice.coordination().lock("a/lock").acquire(ofSeconds(10))) {
        held.kv().put("a/guarded", "1");
      }

      EtcdException refusal =
          catchThrowableOfType(
              EtcdException.class,
              () -> alice.coordination().lock("b/lock").acquire(ofSeconds(60)));

      assertThat(refusal.code()).isEqualTo(Code.PERMISSION_DENIED);
      assertThat(root.kv().get(KeyRange.prefix("b/")).kvs()).isEmpty();
    }
  }

  /** The watches of waiters have unusual ranges, which have to stay within the lock's prefix. */
  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  void waitersNeedOnlyThePermissionForTheLocksPrefix(EtcdBackend backend) {
    var events = new EventLoss(() -> false);
    var creations =
        RequestCounter.ofMessages(
            sent -> sent instanceof WatchRequest watch && watch.hasCreateRequest());
    GrpcTuning counting = GrpcTuning.builder().interceptor(events).interceptor(creations).build();
    try (Guarded guarded = Guarded.start(backend);
        var alice =
            guarded.client().user(Guarded.ALICE, Guarded.ALICE_PASSWORD).grpc(counting).build();
        var root = guarded.root()) {
      HeldLock held = root.coordination().lock("a").acquire(PATIENCE);
      CompletableFuture<HeldLock> waiting = alice.coordination().lock("a").acquireAsync(PATIENCE);
      await().until(() -> creations.count() > 0);

      held.close();

      waiting.join().close();
      assertThat(events.delivered()).isPositive();
      alice.coordination().election("a").observe(leader -> {}).close();
    }
  }
}
