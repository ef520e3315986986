package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.GET;
import static dev.rondo.etcd.balancer.ConnectionTest.PUT;
import static dev.rondo.etcd.balancer.ConnectionTest.awaitAllInUse;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests servers that limit the number of concurrent streams on a connection, with more calls than
 * the limit allows. The first member is the leader, so it gets all writes.
 */
@Timeout(60)
@Slow
class StreamLimitTest {
  private static final int LIMIT = 100;
  private static final int CALLS = 300;

  private static final Rpc<LeaseKeepAliveRequest, LeaseKeepAliveResponse> KEEP_ALIVE =
      Rpcs.Lease.KEEP_ALIVE.named("keep alive");

  private final ScriptedServer leader = ScriptedServer.builder().maxStreams(LIMIT).start();
  private final ScriptedServer follower = ScriptedServer.builder().maxStreams(LIMIT).start();
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
  private final CompletableFuture<@Nullable EtcdException> streamEnd = new CompletableFuture<>();
  private Connection connection;
  private Calls calls;

  @BeforeEach
  void scriptMembers() {
    for (ScriptedServer server : List.of(leader, follower)) {
      server.on(
          KVGrpc.getRangeMethod(),
          (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
      server.on(
          KVGrpc.getPutMethod(), (request, call) -> call.reply(PutResponse.getDefaultInstance()));
      server.on(LeaseGrpc.getLeaseKeepAliveMethod(), (request, call) -> call.sendHeaders());
    }
    leads(1, 1);
  }

  /** Connects with a probe timeout so long that a brief CPU stall cannot exceed it. */
  private void connect() {
    connect(Connection.builder().liveness(Duration.ofMillis(100), PATIENCE));
  }

  private void connect(ConnectionBuilder<Connection> builder) {
    connection =
        builder.endpoints(leader.endpoint(), follower.endpoint()).listener(events::add).build();
    awaitAllInUse(connection);
    calls = Calls.over(connection);
    openStream();
  }

  @AfterEach
  void close() {
    connection.close();
    leader.close();
    follower.close();
  }

  /** Makes both members report the given member as the leader. */
  private void leads(long memberId, long term) {
    leader.on(
        MaintenanceGrpc.getStatusMethod(),
        (request, call) -> call.reply(status(1, memberId, term)));
    follower.on(
        MaintenanceGrpc.getStatusMethod(),
        (request, call) -> call.reply(status(2, memberId, term)));
  }

  private static StatusResponse status(long memberId, long leaderId, long term) {
    return StatusResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setClusterId(1).setMemberId(memberId))
        .setLeader(leaderId)
        .setRaftTerm(term)
        .build();
  }

  /** Opens a stream to the leader. The stream never receives a message. */
  private void openStream() {
    RpcStream<LeaseKeepAliveRequest> stream =
        calls
            .at(Endpoint.parse(leader.endpoint()))
            .open(
                KEEP_ALIVE,
                Runnable::run,
                new StreamListener<>() {
                  @Override
                  public void onMessage(LeaseKeepAliveResponse message) {}

                  @Override
                  public void onEnd(@Nullable EtcdException failure) {
                    streamEnd.complete(failure);
                  }
                });
    stream.send(LeaseKeepAliveRequest.newBuilder().setID(1).build());
  }

  private static void get(Calls calls) {
    Blocking.await(calls.call(GET, RangeRequest.getDefaultInstance(), answer -> answer));
  }

  private static List<CompletableFuture<PutResponse>> put(Calls calls) {
    return IntStream.range(0, CALLS)
        .mapToObj(i -> calls.call(PUT, PutRequest.getDefaultInstance(), answer -> answer))
        .toList();
  }

  /**
   * Starts writes that the leader leaves unanswered, and returns once the leader has received two
   * more status probes.
   */
  private List<CompletableFuture<PutResponse>> putSlowly(Calls over) {
    leader.on(KVGrpc.getPutMethod(), (request, call) -> {});
    List<CompletableFuture<PutResponse>> puts = put(over);
    // The writes get all streams except the keep-alive stream and the 24 reserved for probes.
    leader.awaitReceived(KVGrpc.getPutMethod(), LIMIT - 25);
    int probes = leader.received(MaintenanceGrpc.getStatusMethod()).size();
    leader.awaitReceived(MaintenanceGrpc.getStatusMethod(), probes + 2);
    return puts;
  }

  @Test
  void moreSlowWritesThanStreamsAllSucceed() {
    connect();
    List<CompletableFuture<PutResponse>> puts = putSlowly(calls);
    int sent = leader.received(KVGrpc.getPutMethod()).size();
    get(calls);
    get(calls);

    leader.on(
        KVGrpc.getPutMethod(), (request, call) -> call.reply(PutResponse.getDefaultInstance()));
    leader
        .calls(KVGrpc.getPutMethod())
        .forEach(call -> call.reply(PutResponse.getDefaultInstance()));

    assertThat(puts).allSatisfy(put -> assertThat(put).succeedsWithin(PATIENCE));
    assertThat(sent).isBetween(LIMIT / 2, LIMIT);
    assertThat(leader.received(KVGrpc.getPutMethod())).hasSize(CALLS);
    assertThat(events).noneMatch(ConnectionEvent.Disconnected.class::isInstance);
    assertThat(streamEnd).isNotDone();
  }

  @Test
  @Measured
  void detectsAFrozenLeaderWhileWritesWaitForAFreeStream() {
    connect(Connection.builder());
    List<CompletableFuture<PutResponse>> puts = putSlowly(calls);
    int sent = leader.received(KVGrpc.getPutMethod()).size();

    long start = System.nanoTime();
    leader.proxy().blackhole();
    follower.on(MaintenanceGrpc.getStatusMethod(), (request, call) -> call.reply(status(2, 2, 2)));

    assertThat(streamEnd).succeedsWithin(PATIENCE);
    Timed.check(
        () ->
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                .isLessThan(Duration.ofSeconds(4)));
    assertThat(puts.stream().map(StreamLimitTest::failure).filter(Objects::nonNull))
        .hasSize(sent)
        .allSatisfy(failure -> assertThat(failure.outcome()).isEqualTo(WriteOutcome.UNKNOWN));
    assertThat(follower.received(KVGrpc.getPutMethod())).hasSize(CALLS - sent);
  }

  @Test
  void writesThatFoundNoFreeStreamWereNotApplied() {
    connect();
    // Pin the writes to the leader. Unpinned writes would leave the queue whenever the leader is
    // slow to answer a probe.
    Calls pinned = calls.at(Endpoint.parse(leader.endpoint()));
    putSlowly(pinned);
    int sent = leader.received(KVGrpc.getPutMethod()).size();

    List<CompletableFuture<PutResponse>> impatient =
        put(pinned.with(calls.settings().with(call -> call.timeout(Duration.ofMillis(300)))));

    assertThat(impatient.stream().map(StreamLimitTest::failure))
        .allSatisfy(
            failure -> {
              assertThat(failure.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
              assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
              assertThat(failure)
                  .hasMessage(
                      "put: the server allows 100 streams on a connection, and none was free within"
                          + " 300 ms. Raise etcd's --max-concurrent-streams or the proxy's limit,"
                          + " or use several clients [endpoint "
                          + leader.endpoint()
                          + ", attempts 1]");
            });
    assertThat(leader.received(KVGrpc.getPutMethod())).hasSize(sent);
    assertThat(events).noneMatch(ConnectionEvent.Disconnected.class::isInstance);
    assertThat(streamEnd).isNotDone();
  }

  /** If watches could take all streams of a connection, calls would wait forever. */
  @Test
  void longLivedStreamsLeaveRoomForCalls() {
    connect();
    IntStream.range(0, 2 * LIMIT).forEach(i -> openStream());
    leader.awaitReceived(LeaseGrpc.getLeaseKeepAliveMethod(), LIMIT / 2);

    List<CompletableFuture<PutResponse>> puts = put(calls);

    assertThat(puts).allSatisfy(put -> assertThat(put).succeedsWithin(PATIENCE));
    assertThat(leader.received(LeaseGrpc.getLeaseKeepAliveMethod())).hasSizeLessThan(LIMIT);
    assertThat(streamEnd).isNotDone();
  }

  /** A lease could expire if its keep-alive stream had to wait behind all queued calls. */
  @Test
  void aStreamIsOpenedBeforeTheCallsThatWait() {
    connect();
    putSlowly(calls);
    int streams = leader.received(LeaseGrpc.getLeaseKeepAliveMethod()).size();

    openStream();
    leader.calls(KVGrpc.getPutMethod()).get(0).reply(PutResponse.getDefaultInstance());

    leader.awaitReceived(LeaseGrpc.getLeaseKeepAliveMethod(), streams + 1);
  }

  @Test
  void cancelledCallsFreeTheirStreamsForOtherCalls() {
    connect();
    List<CompletableFuture<PutResponse>> puts = putSlowly(calls);
    puts.forEach(put -> put.cancel(false));
    leader.on(
        KVGrpc.getPutMethod(), (request, call) -> call.reply(PutResponse.getDefaultInstance()));

    assertThat(put(calls)).allSatisfy(put -> assertThat(put).succeedsWithin(PATIENCE));
    assertThat(streamEnd).isNotDone();
  }

  /** Waits for a call, and returns its failure, or null if it has succeeded. */
  private static @Nullable EtcdException failure(CompletableFuture<?> call) {
    return call.handle((response, failure) -> (EtcdException) failure)
        .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
        .join();
  }
}
