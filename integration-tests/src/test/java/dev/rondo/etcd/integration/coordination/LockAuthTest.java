package dev.rondo.etcd.integration.coordination;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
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
}
