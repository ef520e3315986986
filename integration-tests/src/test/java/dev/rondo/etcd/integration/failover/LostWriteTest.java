package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.integration.BackgroundLoad.longest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.BackgroundLoad;
import dev.rondo.etcd.integration.BackgroundLoad.LoadCall;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that writes which a follower has forwarded in vain do not wait for etcd's timeout. */
@FullRun.Scenarios
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
@Timeout(180)
@Measured
class LostWriteTest {

  @Parameter EtcdBackend backend;
  @AutoClose private final Certificates certificates = Certificates.create();
  private final List<WritingClient> clients = new ArrayList<>();
  private EtcdCluster cluster;

  private record WritingClient(String name, Connection connection, BackgroundLoad load) {}

  @AfterEach
  void close() {
    for (WritingClient client : clients) {
      client.load.close();
      client.connection.close();
    }
    cluster.close();
  }

  @Test
  void exactlyOnceWritesGoOnSoonAfterTheElectionWithAnyPolicy() {
    cluster = backend.cluster().members(3).start();
    EtcdMember leader = cluster.leader();
    String follower = cluster.followers().get(0).endpoint();
    for (PickPolicy policy : PickPolicy.values()) {
      var builder = Connection.builder().exactlyOnce().policy(policy);
      start(policy + ", all members", builder.endpoints(cluster.endpoints()), 2);
      start(policy + ", one follower", builder.endpoints(follower), 1);
    }
    awaitWrites();

    long fault = System.nanoTime();
    leader.pause();
    cluster.awaitLeaderOtherThan(leader);
    Duration election = Duration.ofNanos(System.nanoTime() - fault);
    awaitWrites();

    for (WritingClient client : clients) {
      List<LoadCall> calls = stop(client);
      assertThat(calls).allMatch(LoadCall::hasSucceeded);
      figure(client, "longest write beyond the election", Duration.ofMillis(500))
          .check(longest(calls).minus(election));
    }
  }

  /**
   * A leader that stops sends its clients to the followers first. Then it transfers its leadership,
   * and drops what they forward meanwhile.
   */
  @Test
  void noWriteHangsWhenLeadersAreRestartedOverTls() {
    cluster = backend.cluster().members(3).tls(certificates).start();
    Tls tls = Tls.builder().trust(certificates.ca()).build();
    var builder = Connection.builder().endpoints(cluster.endpoints()).tls(tls);
    WritingClient plain = start("plain", builder, 16);
    WritingClient once = start("exactly once", builder.exactlyOnce(), 8);
    awaitWrites();

    for (int i = 0; i < Lengths.of(2, 10); i++) {
      EtcdMember leader = cluster.awaitLeader();
      leader.stop();
      leader.restart();
      await().until(leader::isServing);
      awaitWrites();
    }

    for (WritingClient client : clients) {
      List<LoadCall> calls = stop(client);
      figure(client, "longest write while leaders restart", Duration.ofSeconds(2))
          .check(longest(calls));
    }
    BackgroundLoad.unknownWrites(plain.load.calls());
    assertThat(once.load.calls()).allMatch(LoadCall::hasSucceeded);
  }

  private WritingClient start(String name, ConnectionBuilder<Connection> builder, int writers) {
    Connection connection = builder.build();
    var load = BackgroundLoad.start(KvClient.over(connection), name + "/", 0, writers);
    var client = new WritingClient(name, connection, load);
    clients.add(client);
    await().until(() -> AllConnected.of(connection));
    return client;
  }

  private void awaitWrites() {
    for (WritingClient client : clients) {
      long before = client.load.successes();
      await().until(() -> client.load.successes() > before);
    }
  }

  private static List<LoadCall> stop(WritingClient client) {
    List<LoadCall> calls = client.load.stop();
    client.load.assertAppliedAtMostOnce(calls);
    return calls;
  }

  private Figure figure(WritingClient client, String what, Duration goal) {
    return new Figure(backend + ", " + client.name + ": " + what, goal);
  }
}
