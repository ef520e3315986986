package dev.rondo.etcd.balancing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.wire.AuthenticateRequest;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time which waits make a client give up a token of the default kind. */
class OldTokenTest {
  private static final LoginSetup LOGINS =
      new LoginSetup(Duration.ofMinutes(5), /* isJwt= */ false, /* isStrict= */ false);

  private final SimulatedCluster cluster =
      new SimulatedCluster(
          new EventLoop(1),
          new ClusterSetup(
              "3.5.16", 3, Integer.MAX_VALUE, Optional.of(LOGINS), Duration.ZERO, 10_000));
  private final KvClient kv =
      KvClient.over(
          cluster.connect(
              cluster.newProcess(), Connection.builder().user("shop", "password".toCharArray())));
  private int logins;

  @BeforeEach
  void logIn() {
    for (SimulatedMember member : cluster.members()) {
      member.load().onRequest(request -> logins += request instanceof AuthenticateRequest ? 1 : 0);
    }
    kv.put("key", "value");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 10_000})
  void aRestoreCostsOneLoginWhateverTheTimeoutOfCalls(int millis) {
    AsyncKvClient timed = kv.async().with(call -> call.timeout(Duration.ofMillis(millis)));
    cluster.restore(cluster.consensus().backup());

    var unused = timed.get("key");
    cluster.advance(Duration.ofSeconds(2));

    assertThat(cluster.time(() -> cluster.await(timed.get("key"))))
        .isLessThan(Duration.ofMillis(20));
    assertThat(logins).isEqualTo(2);
  }

  @Test
  void anOverloadCausesNoExtraLogin() {
    cluster.members().forEach(member -> member.delayClients(Duration.ofSeconds(2)));

    for (int i = 0; i < 10; i++) {
      kv.get("key");
    }

    assertThat(logins).isOne();
  }
}
