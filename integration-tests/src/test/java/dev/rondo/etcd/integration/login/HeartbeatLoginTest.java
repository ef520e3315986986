package dev.rondo.etcd.integration.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.GrpcProxy;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the heartbeat of an idle client whose role may read only some keys. */
@FullRun.Scenarios
@Timeout(120)
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
class HeartbeatLoginTest {
  private static final Duration TTL = Duration.ofSeconds(3);
  private static final KeyRange RANGE = KeyRange.prefix("a/");

  private final Guarded.Logins logins = new Guarded.Logins();
  @Parameter EtcdBackend backend;
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theWatchHeartbeatNeedsNoNewLoginAfterTheTokenTtl(boolean isJwt) throws IOException {
    String flag = isJwt ? JwtKey.in(folder).flag(TTL) : "--auth-token-ttl=" + TTL.toSeconds();
    try (Guarded guarded = Guarded.start(backend.cluster().flag(flag));
        Etcd alice =
            guarded
                .client()
                .user(Guarded.ALICE, Guarded.ALICE_PASSWORD)
                .grpc(logins.tuning())
                .build()) {
      KeyCache cache = alice.kv().cache(RANGE);
      OperatorView operator = new OperatorView(guarded.cluster.member(0));
      int before = logins.count();

      await().until(() -> operator.requests("Range") >= 2 * TTL.toSeconds());

      assertThat(logins.count()).isEqualTo(before);
      assertThat(cache.state()).isEqualTo(CacheState.ACTIVE);
      assertThat(operator.failedShares()).isEmpty();
      assertThat(operator.warnings())
          .filteredOn(line -> line.contains("auth token"))
          .hasSizeLessThanOrEqualTo(isJwt ? 1 : 0);
    }
  }

  @Test
  void theWatchHeartbeatDetectsARestoreBehindAProxyAfterTheTokenExpires() throws IOException {
    List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
    try (EtcdCluster cluster =
            Guarded.unguarded(backend.cluster().flag(JwtKey.in(folder).flag(TTL)));
        GrpcProxy proxy = GrpcProxy.start(cluster);
        Guarded guarded = Guarded.guard(cluster);
        Etcd root = guarded.root();
        Etcd alice =
            Etcd.builder()
                .endpoints(proxy.endpoint())
                .user(Guarded.ALICE, Guarded.ALICE_PASSWORD)
                .grpc(logins.tuning())
                .listener(events::add)
                .build()) {
      root.kv().put("a/key", "old");
      Path backup = folder.resolve("backup");
      guarded
          .cluster
          .member(0)
          .etcdctl("--user=root:" + Guarded.ROOT_PASSWORD, "snapshot", "save", backup.toString());
      KeyCache cache = alice.kv().cache(RANGE);
      cache.awaitRevision(root.kv().put("a/key", "lost").header().revision());
      int before = logins.count();
      await("the token has expired").until(() -> logins.count() > before);

      guarded.cluster.restore(backup);

      await().until(() -> cache.get("a/key").orElseThrow().value().utf8().equals("old"));
      await()
          .until(() -> events.stream().anyMatch(ConnectionEvent.StoreReplaced.class::isInstance));
    }
  }
}
