package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.GET;
import static dev.rondo.etcd.balancer.ConnectionTest.awaitAllInUse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.testing.ScriptedCall;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests failover of a single read, when there are no other reads that show which members respond.
 * The scripted servers recognize the client's quorum probes as count-only reads.
 */
@Timeout(30)
@Measured
@Slow
class LoneReadTest {
  private final ScriptedServer slow = ScriptedServer.start();
  private final ScriptedServer fine = ScriptedServer.start();
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
  private final List<ScriptedCall<RangeRequest, RangeResponse>> held = new CopyOnWriteArrayList<>();
  private final AtomicInteger questions = new AtomicInteger();
  private final Connection connection =
      Connection.builder()
          .endpoints(slow.endpoint(), fine.endpoint())
          // The threshold is so long that only quorum probes can make a read fail over.
          .liveness(Duration.ofMinutes(1), Duration.ofMillis(500))
          .listener(events::add)
          .build();

  @BeforeEach
  void connectBoth() {
    fine.on(
        KVGrpc.getRangeMethod(),
        (request, call) -> call.reply(RangeResponse.newBuilder().setCount(2).build()));
    awaitAllInUse(connection);
  }

  @AfterEach
  void close() {
    connection.close();
    slow.close();
    fine.close();
  }

  /**
   * Makes the slow member leave reads unanswered. It answers quorum probes only if {@code
   * hasQuorum} is true.
   */
  private void hold(boolean hasQuorum) {
    slow.scriptQuorumProbes();
    slow.on(
        KVGrpc.getRangeMethod(),
        (request, call) -> {
          if (!request.getCountOnly()) {
            held.add(call);
            return;
          }
          questions.incrementAndGet();
          if (hasQuorum) {
            call.reply(RangeResponse.getDefaultInstance());
          }
        });
  }

  private CompletableFuture<Long> get() {
    return Calls.over(connection)
        .call(GET, RangeRequest.getDefaultInstance(), RangeResponse::getCount);
  }

  /** Returns a read that was sent to the slow member. */
  private CompletableFuture<Long> getThere() {
    CompletableFuture<Long> first = get();
    await().until(() -> first.isDone() || !held.isEmpty());
    return held.isEmpty() ? get() : first;
  }

  @Test
  void aReadFailsOverFromAMemberWithoutAQuorum() {
    hold(false);

    CompletableFuture<Long> read = getThere();

    assertThat(read).succeedsWithin(Timed.limit(Duration.ofSeconds(5))).isEqualTo(2L);
    assertThat(held).hasSize(1);
    await()
        .untilAsserted(
            () ->
                assertThat(events)
                    .contains(
                        new ConnectionEvent.Rotated(
                            "get", Endpoint.parse(slow.endpoint()), Code.UNAVAILABLE)));
  }

  @Test
  void aReadDoesNotFailOverFromASlowMemberThatHasAQuorum() {
    hold(true);

    CompletableFuture<Long> read = getThere();
    await().until(() -> questions.get() >= 3); // probed repeatedly
    assertThat(held).hasSize(1);
    held.get(0).reply(RangeResponse.newBuilder().setCount(1).build());

    assertThat(read).succeedsWithin(Timed.limit(Duration.ofSeconds(5))).isEqualTo(1L);
    assertThat(events).noneMatch(ConnectionEvent.Rotated.class::isInstance);
  }
}
