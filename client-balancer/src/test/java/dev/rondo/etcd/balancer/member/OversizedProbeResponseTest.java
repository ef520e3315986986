package dev.rondo.etcd.balancer.member;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionListener;
import dev.rondo.etcd.balancer.MemberSync;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.health.Limits.ProbeLimits;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import dev.rondo.etcd.wire.TxnResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a broken server that sends huge responses to the client's own requests, such as probes and
 * member list requests.
 */
@Slow
@Timeout(120)
class OversizedProbeResponseTest {
  @AutoClose private final ScriptedServer server = ScriptedServer.start();

  @BeforeEach
  void answerAsOneMember() {
    StatusResponse status = StatusResponse.newBuilder().setHeader(header(1)).build();
    server.on(MaintenanceGrpc.getStatusMethod(), (request, call) -> call.reply(status));
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
  }

  private static ResponseHeader header(long clusterId) {
    return ResponseHeader.newBuilder().setClusterId(clusterId).setMemberId(1).build();
  }

  /** An empty member takes two bytes in the response, and about a hundred on the heap. */
  @ParameterizedTest(name = "{0} bytes")
  @CsvSource({
    "10000000, larger than 128 KiB",
    ProbeLimits.MAX_RESPONSE_BYTES + ", no started voting member"
  })
  @Measured
  void aHugeMemberListDoesNotFillASmallHeap(int bytes, String reason)
      throws IOException, InterruptedException {
    MemberListResponse list =
        MemberListResponse.newBuilder()
            .addAllMembers(Collections.nCopies(bytes / 2, Member.getDefaultInstance()))
            .build();
    assertThat(list.getSerializedSize()).isEqualTo(bytes);
    server.on(ClusterGrpc.getMemberListMethod(), (request, call) -> call.reply(list));
    List<String> arguments = new ArrayList<>(List.of("-Xmx64m", "-XX:+ExitOnOutOfMemoryError"));
    arguments.addAll(JavaProgram.arguments(FollowingClient.class, List.of(server.endpoint())));

    ProgramResult result = JavaProgram.run(arguments);

    assertThat(result.code()).as(result.output()).isZero();
    assertThat(result.output()).contains(reason, "reads still work");
    assertThat(server.received(ClusterGrpc.getMemberListMethod()))
        .as("the probe and the discovery")
        .anyMatch(request -> request.getLinearizable())
        .anyMatch(request -> !request.getLinearizable());
    String took =
        result.output().lines().filter(line -> line.startsWith("PT")).findAny().orElseThrow();
    new Figure("a member list of " + bytes + " bytes is rejected", Duration.ofSeconds(1))
        .check(Duration.parse(took));
  }

  @Test
  void aMemberWithAHugeStatusIsStillCheckedForItsCluster() {
    try (ScriptedServer foreign = ScriptedServer.start();
        Connection connection = Connection.builder().endpoints(server.endpoint()).build()) {
      StatusResponse huge =
          StatusResponse.newBuilder()
              .setHeader(header(2))
              .addErrors("x".repeat(ProbeLimits.MAX_RESPONSE_BYTES))
              .build();
      TxnResponse identity = TxnResponse.newBuilder().setHeader(header(2)).build();
      foreign.on(MaintenanceGrpc.getStatusMethod(), (request, call) -> call.reply(huge));
      foreign.on(KVGrpc.getTxnMethod(), (request, call) -> call.reply(identity));
      connection.awaitReady(PATIENCE);

      connection.replaceEndpoints(List.of(server.endpoint(), foreign.endpoint()));

      await()
          .untilAsserted(
              () ->
                  assertThat(connection.endpoints().get(1).lastFailure())
                      .map(EndpointFailure::code)
                      .contains(Code.CLUSTER_ID_MISMATCH));
    }
  }

  /**
   * The child process. It prints why the client rejected the member list, and how long after
   * connecting that happened. On a busy machine, a new JVM's first read of the list can time out,
   * so the process waits for a read that ends otherwise.
   */
  static final class FollowingClient {
    private FollowingClient() {}

    @SuppressWarnings("SystemOut")
    public static void main(String[] arguments) {
      CompletableFuture<Long> connected = new CompletableFuture<>();
      CompletableFuture<String> rejected = new CompletableFuture<>();
      ConnectionListener listener =
          event -> {
            if (event instanceof ConnectionEvent.Connected) {
              connected.complete(System.nanoTime());
            } else if (event instanceof ConnectionEvent.DiscoveryFailed failed
                && !failed.reason().contains("timed out")) {
              rejected.complete(failed.reason());
            }
          };
      try (Connection connection =
          Connection.builder()
              .endpoints(arguments[0])
              .followMembers(MemberSync.builder().interval(Duration.ofSeconds(1)).build())
              .listener(listener)
              .build()) {
        String reason = rejected.join();
        System.out.println(Duration.ofNanos(System.nanoTime() - connected.join()));
        System.out.println(reason.substring(0, Math.min(reason.length(), 300)));
        Blocking.await(
            Calls.over(connection).call(Rpcs.Kv.GET, RangeRequest.getDefaultInstance(), r -> r));
        System.out.println("reads still work");
      }
    }
  }
}
