package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.GET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a closed connection leaves no threads, sockets or objects. */
@Slow
class ConnectionLeakTest {
  @Test
  @Timeout(180)
  @FullRun.Heavy
  void twoHundredConnectionsLeaveNoThreadAndNoSocket() {
    try (ScriptedServer server = ScriptedServer.start();
        TcpProxy bridge = TcpProxy.to("127.0.0.1", server.port())) {
      server.on(
          KVGrpc.getRangeMethod(),
          (request, call) -> call.reply(RangeResponse.getDefaultInstance()));

      for (int i = 0; i < 200; i++) {
        try (Connection connection =
            Connection.builder()
                .endpoints("http://127.0.0.1:" + bridge.port(), "http://127.0.0.1:1")
                .build()) {
          Blocking.await(
              Calls.over(connection)
                  .async()
                  .call(GET, RangeRequest.getDefaultInstance(), answer -> answer));
        }
      }

      await()
          .untilAsserted(
              () -> {
                assertThat(threadsOfConnections()).isEmpty();
                assertThat(bridge.connections()).isZero();
              });
      assertThat(bridge.accepted()).isGreaterThanOrEqualTo(200);
    }
    // The server uses gRPC's shared event loops, which stop one second after the server is closed.
    await().untilAsserted(() -> assertThat(threads("grpc-")).isEmpty());
  }

  @Test
  @Timeout(60)
  void aConnectionThatCannotBeBuiltLeavesNoThread() {
    GrpcTuning throwing =
        GrpcTuning.builder()
            .channel(
                builder -> {
                  throw new IllegalStateException("thrown by the test");
                })
            .build();

    assertThatThrownBy(
            () -> Connection.builder().endpoints("http://127.0.0.1:1").grpc(throwing).build())
        .hasMessage("thrown by the test");
    try (Connection next = Connection.builder().endpoints("http://127.0.0.1:1").build()) {
      await().until(() -> !threads("rondo-io").isEmpty());
      assertThat(next.endpoints()).hasSize(1);
    }

    await().untilAsserted(() -> assertThat(threadsOfConnections()).isEmpty());
  }

  /**
   * gRPC keeps a finished connection attempt in memory for five seconds. About twelve connection
   * objects are therefore always reachable, in addition to any from other tests.
   */
  @Test
  @Timeout(120)
  void reconnectingToAnEndpointOfAnotherClusterLeaksNoConnectionObjects() throws Exception {
    try (ScriptedServer one = member(1); // the first one to respond determines the cluster
        ScriptedServer other = member(2);
        Connection connection =
            Connection.builder().endpoints(one.endpoint(), other.endpoint()).build()) {
      awaitQuestions(10, one, other);
      int before = instances(EndpointConnection.class);

      awaitQuestions(40, one, other);

      assertThat(instances(EndpointConnection.class)).isLessThan(before + 15);
      assertThat(connection.endpoints()).hasSize(2);
    }
  }

  private static void awaitQuestions(int count, ScriptedServer one, ScriptedServer other) {
    await().atMost(Duration.ofSeconds(60)).until(() -> questions(one) + questions(other) >= count);
  }

  private static int questions(ScriptedServer server) {
    return server.received(MaintenanceGrpc.getStatusMethod()).size();
  }

  private static ScriptedServer member(long cluster) {
    ScriptedServer server = ScriptedServer.start();
    ResponseHeader header = ResponseHeader.newBuilder().setClusterId(cluster).build();
    server.on(
        MaintenanceGrpc.getStatusMethod(),
        (request, call) -> call.reply(StatusResponse.newBuilder().setHeader(header).build()));
    return server;
  }

  /** A timer that is not cancelled would keep the connection in memory. */
  @Test
  @Timeout(120)
  void aConnectionClosedDuringALeaderSearchIsGarbageCollected() {
    try (ScriptedServer server = member(1)) {
      server.on(
          MaintenanceGrpc.getStatusMethod(),
          (request, call) -> call.reply(StatusResponse.newBuilder().setRaftTerm(7).build()));
      WeakReference<Connection> closed = lookForALeaderAndClose(server);

      await()
          .until(
              () -> {
                System.gc();
                return closed.get() == null;
              });
    }
  }

  private static WeakReference<Connection> lookForALeaderAndClose(ScriptedServer server) {
    try (Connection connection =
        Connection.builder().endpoints(server.endpoint()).policy(PickPolicy.LEADER_FIRST).build()) {
      server.awaitReceived(MaintenanceGrpc.getStatusMethod(), 3);
      return new WeakReference<>(connection);
    }
  }

  /** Returns the number of reachable instances of a class of this module. */
  private static int instances(Class<?> type) throws JMException {
    String histogram =
        (String)
            ManagementFactory.getPlatformMBeanServer()
                .invoke(
                    new ObjectName("com.sun.management:type=DiagnosticCommand"),
                    "gcClassHistogram",
                    new Object[] {new String[0]},
                    new String[] {String[].class.getName()});
    return histogram
        .lines()
        .map(String::strip)
        .filter(line -> line.matches(".* " + Pattern.quote(type.getName()) + "( .*)?"))
        .mapToInt(line -> Integer.parseInt(line.split("\\s+", -1)[1]))
        .sum();
  }

  private static List<String> threadsOfConnections() {
    return threads("rondo-");
  }

  private static List<String> threads(String prefix) {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith(prefix))
        .toList();
  }
}
