package dev.rondo.etcd.integration.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests watches on clusters with authentication. */
@Timeout(120)
class WatchAuthTest {
  static List<EtcdBackend> backends() {
    return EtcdBackend.all();
  }

  @ParameterizedTest
  @MethodSource("backends")
  void aDeniedWatchDoesNotAffectOtherWatches(EtcdBackend backend) {
    try (var guarded = Guarded.start(backend);
        var alice = guarded.alice()) {
      var heard = new RecordedEvents();
      var watch = alice.kv().watch(KeyRange.prefix("a/"), heard);

      var denied =
          catchThrowableOfType(
              EtcdException.class,
              () -> alice.kv().watch(KeyRange.prefix("b/"), options -> {}, batch -> {}));
      alice.kv().put("a/key", "value");
      heard.awaitChanges(1);

      assertThat(denied.code()).isEqualTo(Code.PERMISSION_DENIED);
      assertThat(heard.told()).containsExactly("a/key=value");
      assertThat(heard.events()).as("the watch was not reconnected").hasSize(1);
      assertThat(watch.end()).isEmpty();
    }
  }

  /**
   * Old servers report an outdated token as "permission denied", new servers have a separate error.
   */
  @ParameterizedTest
  @MethodSource("backends")
  void aWatchResumesIfItsTokenIsOutdatedWhenItReconnects(EtcdBackend backend) {
    try (var guarded = Guarded.start(backend.cluster().proxied());
        var alice = guarded.alice();
        var root = guarded.root()) {
      var heard = new RecordedEvents();
      var watch = alice.kv().watch(KeyRange.prefix("a/"), heard);
      root.kv().put("a/key", "0");
      heard.awaitChanges(1);

      root.auth().addRole("new"); // makes all tokens outdated
      guarded.cluster.member(0).proxy().cut();
      root.kv().put("a/key", "1");
      heard.awaitChanges(2);

      assertThat(heard.told()).containsExactly("a/key=0", "a/key=1");
      assertThat(watch.end()).isEmpty();
    }
  }
}
