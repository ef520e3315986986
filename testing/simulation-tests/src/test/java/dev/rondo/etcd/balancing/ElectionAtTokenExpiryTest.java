package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time an election at members that name their leader only for a valid token. */
class ElectionAtTokenExpiryTest {
  private static final Duration TOKEN_TTL = ofSeconds(20);
  private static final LoginSetup LOGINS =
      new LoginSetup(TOKEN_TTL, /* isJwt= */ true, /* isStrict= */ true);

  @AutoClose
  private final SimulatedCluster cluster =
      new SimulatedCluster(new EventLoop(1), ClusterSetup.of("3.7.4").withLogins(LOGINS));

  private final SimulatedProcess process = cluster.newProcess();

  @ParameterizedTest
  @ValueSource(ints = {-500, 100, 500, 1_000, 1_500, 2_000, 5_000})
  void anElectionEndsTheWaitOfALargeWriteAtAFrozenLeader(int millisBeforeExpiry) {
    KvClient kv = connect();
    kv.put("key", "small");
    cluster.advance(TOKEN_TTL.minusMillis(millisBeforeExpiry));

    cluster.leader().freeze();

    assertThat(timeOfALargePut(kv)).isLessThan(ofMillis(2_500));
  }

  @Test
  void anElectionEndsTheWaitOfALargeWriteAfterARestoreLoweredTheTermBehindASidecar() {
    process.front().addSidecar();
    for (SimulatedMember member : cluster.members()) {
      cluster.consensus().elect(member);
      cluster.advance(ofSeconds(1));
    }
    KvClient kv = connect();
    kv.put("key", "in the backup");
    var backup = cluster.consensus().backup();
    kv.put("key", "lost");
    cluster.consensus().restore(backup);
    cluster.members().forEach(SimulatedMember::heal);
    cluster.advance(ofSeconds(3));
    kv.put("key", "restored");
    cluster.advance(TOKEN_TTL.multipliedBy(2));
    kv.put("key", "with a new token");
    cluster.advance(TOKEN_TTL.minusMillis(100));

    cluster.leader().freeze();

    assertThat(timeOfALargePut(kv)).isLessThan(ofMillis(2_500));
  }

  private KvClient connect() {
    return KvClient.over(
            process.connect(Connection.builder().user("shop", "password".toCharArray())))
        .with(call -> call.timeout(ofMinutes(1)).idempotent(true));
  }

  private Duration timeOfALargePut(KvClient kv) {
    return cluster.time(() -> kv.put("key", "x".repeat(1_000_000)));
  }
}
