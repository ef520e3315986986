package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.GET;
import static dev.rondo.etcd.balancer.ConnectionTest.PUT;
import static dev.rondo.etcd.balancer.ConnectionTest.awaitAllInUse;
import static dev.rondo.etcd.balancer.ConnectionTest.connected;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.testing.ScriptedCall;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.timing.Figure;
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
import dev.rondo.etcd.wire.StatusResponse;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests endpoints that seem connected but do not respond. */
@Timeout(60)
@Slow
class UnresponsiveEndpointTest {
  private static final Rpc<LeaseKeepAliveRequest, LeaseKeepAliveResponse> KEEP_ALIVE =
      Rpcs.Lease.KEEP_ALIVE.named("keep alive");

  private static final Rpc<PutRequest, PutResponse> BLOCKING =
      new Rpc<>(
          "defragment",
          KVGrpc.getPutMethod(),
          PutResponse::getHeader,
          Rpc.Idempotency.BLOCKING,
          Rpcs.Maintenance.DEFRAGMENT.traits(),
          request -> request,
          Integer.MAX_VALUE);

  private final List<ScriptedServer> servers =
      List.of(ScriptedServer.start(), ScriptedServer.start());
  private final ScriptedServer first = servers.get(0);
  private final ScriptedServer second = servers.get(1);
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
  private @Nullable Connection connection;

  @BeforeEach
  void answer() {
    for (ScriptedServer server : servers) {
      server.scriptQuorumProbes();
      server.on(
          KVGrpc.getRangeMethod(),
          (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
      server.on(
          KVGrpc.getPutMethod(), (request, call) -> call.reply(PutResponse.getDefaultInstance()));
      server.on(
          MaintenanceGrpc.getStatusMethod(),
          (request, call) -> call.reply(StatusResponse.getDefaultInstance()));
      server.on(LeaseGrpc.getLeaseKeepAliveMethod(), (request, call) -> call.sendHeaders());
    }
  }

  @AfterEach
  void close() {
    if (connection != null) {
      connection.close();
    }
    servers.forEach(ScriptedServer::close);
  }

  private Calls connect(ScriptedServer... servers) {
    return connect(Connection.builder(), servers);
  }

  private Calls connect(ConnectionBuilder<Connection> settings, ScriptedServer... servers) {
    List<String> urls = List.of(servers).stream().map(ScriptedServer::endpoint).toList();
    Connection made = settings.endpoints(urls).listener(events::add).build();
    connection = made;
    awaitAllInUse(made);
    return Calls.over(made);
  }

  /** Returns how many reads a server has received, not counting the client's quorum probes. */
  private static long reads(ScriptedServer server) {
    return server.received(KVGrpc.getRangeMethod()).stream()
        .filter(read -> !read.getCountOnly())
        .count();
  }

  private static ConnectionBuilder<Connection> patient() {
    return Connection.builder().calls(call -> call.timeout(Duration.ofMinutes(1)));
  }

  private static void get(Calls calls) {
    Blocking.await(calls.call(GET, RangeRequest.getDefaultInstance(), answer -> answer));
  }

  private static CompletableFuture<PutResponse> put(Calls calls) {
    return calls.call(PUT, PutRequest.getDefaultInstance(), answer -> answer);
  }

  /** Makes reads until it is the first endpoint's turn to get the next read. */
  private void untilTheNextGoesToTheFirst(Calls calls) {
    long before = reads(first);
    get(calls);
    if (reads(first) > before) {
      get(calls);
    }
  }

  /**
   * Makes writes until it is the first endpoint's turn to get the next write. Writes have their own
   * round-robin order, separate from reads.
   */
  private void untilTheNextWriteGoesToTheFirst(Calls calls) {
    while (second.received(KVGrpc.getPutMethod()).isEmpty()) {
      Blocking.await(put(calls));
    }
  }

  /** Makes the first endpoint reachable again, and makes reads until that endpoint receives one. */
  private void healTheFirstAndAwaitARead(Calls calls) {
    long old = reads(first) + 1; // the read that the proxy has held back may still arrive
    first.proxy().heal();
    await()
        .untilAsserted(
            () -> {
              get(calls);
              assertThat(reads(first)).isGreaterThan(old);
            });
  }

  @Test
  @Measured
  void aReadFailsOverFromABlackholedEndpoint() {
    Calls calls = connect(first, second);
    untilTheNextGoesToTheFirst(calls);
    first.proxy().blackhole();

    long start = System.nanoTime();
    get(calls);
    Duration took = Duration.ofNanos(System.nanoTime() - start);

    assertThat(took).isGreaterThanOrEqualTo(Duration.ofMillis(150));
    Timed.check(() -> assertThat(took).isLessThanOrEqualTo(Duration.ofSeconds(4)));
    await()
        .untilAsserted(
            () ->
                assertThat(events)
                    .anySatisfy(event -> assertThat(event.toString()).contains("unresponsive: ")));
    assertThat(connected(connection)).isEqualTo(1);
  }

  @Test
  void aSuspectEndpointIsAvoidedUntilItResponds() {
    Calls calls =
        connect(
            Connection.builder().liveness(Duration.ofMillis(150), Duration.ofMinutes(1)),
            first,
            second);
    untilTheNextGoesToTheFirst(calls);
    first.proxy().blackhole();
    get(calls); // waits at the first endpoint until its verdict is SILENT, then fails over
    long before = reads(second);

    get(calls);
    get(calls);
    get(calls);

    assertThat(reads(second)).isEqualTo(before + 3);
    healTheFirstAndAwaitARead(calls);
    assertThat(events).noneMatch(ConnectionEvent.Disconnected.class::isInstance);
  }

  @Test
  @Measured
  void aWriteInABlackHoleEndsAsUnknownLongBeforeItsDeadline() {
    Calls calls = connect(first, second);
    untilTheNextWriteGoesToTheFirst(calls);
    first.proxy().blackhole();

    long start = System.nanoTime();
    var thrown =
        catchThrowableOfType(OutcomeUnknownException.class, () -> Blocking.await(put(calls)));

    assertThat(thrown.code()).isEqualTo(Code.UNAVAILABLE);
    assertThat(thrown)
        .hasMessageContaining("unresponsive: no response to a probe")
        .hasMessageContaining(first.endpoint());
    Timed.check(
        () ->
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                .isLessThan(Duration.ofSeconds(4)));
    Blocking.await(put(calls));
  }

  @Test
  void anEndpointThatIsBackIsUsedAgain() {
    Calls calls = connect(first, second);
    untilTheNextGoesToTheFirst(calls);
    first.proxy().blackhole();
    get(calls);
    // The endpoint is SILENT at first, and is disconnected only later.
    await().until(() -> connected(connection) == 1);

    healTheFirstAndAwaitARead(calls);

    assertThat(connected(connection)).isEqualTo(2);
    long before = reads(first);
    get(calls);
    get(calls);
    assertThat(reads(first)).isEqualTo(before + 1);
  }

  @Test
  void aSlowCallDoesNotDisconnectAnEndpointThatAnswersProbes() {
    first.on(KVGrpc.getPutMethod(), (request, call) -> {});
    Calls calls = connect(first, second);
    CompletableFuture<PutResponse> slow = put(calls.at(Endpoint.parse(first.endpoint())));
    int asked = first.received(MaintenanceGrpc.getStatusMethod()).size();
    first.awaitReceived(MaintenanceGrpc.getStatusMethod(), asked + 4); // about two seconds

    assertThat(slow).isNotDone();
    assertThat(connected(connection)).isEqualTo(2);
    first
        .calls(KVGrpc.getPutMethod())
        .forEach(call -> call.reply(PutResponse.getDefaultInstance()));
    Blocking.await(slow);
    assertThat(events).noneMatch(ConnectionEvent.Disconnected.class::isInstance);
  }

  @Test
  @Measured
  void aReadFailsOverIfOnlyItsMemberDoesNotAnswerReads() {
    first.on(KVGrpc.getRangeMethod(), (request, call) -> {});
    Calls calls = connect(first, second);

    CompletableFuture<?> reads =
        CompletableFuture.allOf(
            IntStream.range(0, 4)
                .mapToObj(i -> CompletableFuture.runAsync(() -> repeat(calls)))
                .toArray(CompletableFuture[]::new));

    assertThat(reads).succeedsWithin(Timed.limit(Duration.ofSeconds(9)));
    assertThat(connected(connection)).isEqualTo(2);
    await()
        .untilAsserted(
            () ->
                assertThat(events)
                    .anySatisfy(
                        event ->
                            assertThat(event)
                                .isEqualTo(
                                    new ConnectionEvent.Rotated(
                                        "get",
                                        Endpoint.parse(first.endpoint()),
                                        Code.UNAVAILABLE))));
  }

  private static void repeat(Calls calls) {
    for (int i = 0; i < 3; i++) {
      get(calls);
    }
  }

  @Test
  void aReadDoesNotFailOverIfNoMemberAnswersReads() {
    for (ScriptedServer server : servers) {
      server.on(KVGrpc.getRangeMethod(), (request, call) -> {});
    }
    Calls calls = connect(first, second);
    Calls patient = calls.with(calls.settings().with(call -> call.timeout(Duration.ofSeconds(3))));

    assertThatThrownBy(() -> get(patient))
        .isInstanceOfSatisfying(
            EtcdException.class,
            e -> {
              assertThat(e.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
              assertThat(e.attempts()).isEqualTo(1);
            });
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aWriteToTheOnlyEndpointSurvivesWhenThatEndpointIsMarkedDisconnected() {
    Calls calls = connect(patient().liveness(Duration.ofMillis(100), Duration.ofSeconds(2)), first);
    first.on(KVGrpc.getPutMethod(), (request, call) -> {});
    first.proxy().blackhole();
    CompletableFuture<PutResponse> write = put(calls);
    await().until(() -> first.proxy().accepted() > 2);

    first.proxy().heal();
    first.awaitReceived(KVGrpc.getPutMethod(), 1);
    int asked = first.received(MaintenanceGrpc.getStatusMethod()).size();
    await() // Wait for longer than the probe timeout. The member is slow with the write, but alive.
        .until(() -> first.received(MaintenanceGrpc.getStatusMethod()).size() > asked + 40);
    first.calls(KVGrpc.getPutMethod()).get(0).reply(PutResponse.getDefaultInstance());

    Blocking.await(write);
    await().until(() -> first.proxy().connections() == 1);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aWriteAtAnEndpointThatNeverRespondsEndsAtItsDeadline() {
    Calls calls =
        connect(Connection.builder().calls(call -> call.timeout(Duration.ofSeconds(5))), first);
    first.proxy().blackhole();

    var thrown =
        catchThrowableOfType(OutcomeUnknownException.class, () -> Blocking.await(put(calls)));

    assertThat(thrown.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aWriteOnADeadConnectionEndsOnceANewOneResponds() {
    Calls calls = connect(patient(), first);
    first.proxy().forget();

    long start = System.nanoTime();
    var thrown =
        catchThrowableOfType(OutcomeUnknownException.class, () -> Blocking.await(put(calls)));

    assertThat(thrown).hasMessageContaining("unresponsive: ");
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(3));
  }

  /** Opens a stream that receives nothing, and returns its server. */
  private ScriptedServer openQuietStream(
      Calls calls, CompletableFuture<@Nullable EtcdException> end) {
    RpcStream<LeaseKeepAliveRequest> stream =
        calls.open(
            KEEP_ALIVE,
            Runnable::run,
            new StreamListener<>() {
              @Override
              public void onMessage(LeaseKeepAliveResponse message) {}

              @Override
              public void onEnd(@Nullable EtcdException failure) {
                end.complete(failure);
              }
            });
    stream.send(LeaseKeepAliveRequest.newBuilder().setID(1).build());
    await().until(() -> stream.member().isPresent());
    ScriptedServer its =
        stream.member().orElseThrow().toString().equals(first.endpoint()) ? first : second;
    its.awaitReceived(LeaseGrpc.getLeaseKeepAliveMethod(), 1);
    return its;
  }

  @Test
  @Measured
  void reconnectsAtOnceAfterAGoAwayWhileAnIdleStreamIsOpen() {

    Calls calls = connect(first, second);

    ScriptedServer its = openQuietStream(calls, new CompletableFuture<>());
    events.clear();

    long start = System.nanoTime();
    its.goAway();
    await()
        .pollInterval(Duration.ofMillis(10))
        .until(
            () -> events.contains(new ConnectionEvent.Connected(Endpoint.parse(its.endpoint()))));

    new Figure("connected again after GOAWAY", Duration.ofMillis(400))
        .check(Duration.ofNanos(System.nanoTime() - start));
  }

  @Test
  void aQuietStreamOnADeadConnectionEnds() {
    Calls calls = connect(first, second);
    CompletableFuture<@Nullable EtcdException> end = new CompletableFuture<>();
    ScriptedServer its = openQuietStream(calls, end);

    its.proxy().blackhole();

    assertThat(end)
        .succeedsWithin(PATIENCE)
        .satisfies(
            failure -> {
              assertThat(failure.code()).isEqualTo(Code.UNAVAILABLE);
              assertThat(failure.getMessage()).containsAnyOf("moved away", "unresponsive: ");
            });
  }

  /**
   * Imitates a member that is being defragmented, which answers no request until it has finished.
   */
  @Test
  void aMemberBusyWithABlockingRequestKeepsItsCallsButLosesItsStreams() {
    first.on(KVGrpc.getPutMethod(), (request, call) -> {});
    Calls calls = connect(first, second);
    Calls pinned = calls.at(Endpoint.parse(first.endpoint()));
    CompletableFuture<@Nullable EtcdException> end = new CompletableFuture<>();
    openQuietStream(pinned, end);
    CompletableFuture<PutResponse> blocking =
        pinned.call(BLOCKING, PutRequest.getDefaultInstance(), answer -> answer);
    CompletableFuture<PutResponse> waiting = put(pinned);
    first.awaitReceived(KVGrpc.getPutMethod(), 2);
    first.on(MaintenanceGrpc.getStatusMethod(), (request, call) -> {});
    first.on(KVGrpc.getRangeMethod(), (request, call) -> {});

    assertThat(end).succeedsWithin(PATIENCE);
    assertThat(waiting).isNotDone();
    first
        .calls(KVGrpc.getPutMethod())
        .forEach(call -> call.reply(PutResponse.getDefaultInstance()));

    Blocking.await(blocking);
    Blocking.await(waiting);
  }

  @Test
  @SuppressWarnings("deprecation") // the successor of NioEventLoopGroup needs Netty 4.2
  void aWriteOutlastsAStallOfItsEventLoop() {
    NioEventLoopGroup loops = new NioEventLoopGroup(2); // one for each connection
    CompletableFuture<Boolean> stall = new CompletableFuture<>();
    GrpcTuning tuning =
        GrpcTuning.builder()
            .channel(builder -> builder.eventLoopGroup(loops).channelType(NioSocketChannel.class))
            .build();
    try {
      Calls calls = connect(Connection.builder().grpc(tuning), first, second);
      loops.next().execute(stall::join);
      List<CompletableFuture<PutResponse>> writes = List.of(put(calls), put(calls));

      await()
          // Wait for longer than the client takes to disconnect from a silent member.
          .during(Duration.ofSeconds(1))
          .until(() -> writes.stream().anyMatch(CompletableFuture::isDone));
      assertThat(writes).as("the write on the stalled loop").anyMatch(write -> !write.isDone());
      stall.complete(true);

      writes.forEach(Blocking::await);
      assertThat(events).noneMatch(ConnectionEvent.Disconnected.class::isInstance);
    } finally {
      stall.complete(true);
      close();
      var unused = loops.shutdownGracefully();
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aProbeMayTakeAsLongAsItsTimeout() {
    Connection made =
        Connection.builder()
            .endpoints(first.endpoint())
            .liveness(Duration.ofMillis(100), Duration.ofSeconds(10))
            // Parallel connection attempts would cancel their probes, and fail the check below.
            .maxConnectionsPerEndpoint(1)
            .listener(events::add)
            .build();
    connection = made;
    await().until(() -> connected(made) == 1);
    first.on(MaintenanceGrpc.getStatusMethod(), (request, call) -> {});
    first.on(KVGrpc.getRangeMethod(), (request, call) -> {});
    int before = first.received(MaintenanceGrpc.getStatusMethod()).size();
    CompletableFuture<@Nullable EtcdException> end = new CompletableFuture<>();
    openQuietStream(Calls.over(made), end);
    first.awaitReceived(MaintenanceGrpc.getStatusMethod(), before + 1);

    await()
        // Wait for longer than the client would wait for a probe with the default settings.
        .during(Duration.ofSeconds(4))
        .until(
            () ->
                first.calls(MaintenanceGrpc.getStatusMethod()).stream()
                    .skip(before) // the probes that were sent while connecting
                    .noneMatch(ScriptedCall::isCancelled));

    assertThat(end).isNotDone();
  }

  @Test
  void livenessRejectsDurationsOutOfBounds() {
    assertThatThrownBy(
            () -> Connection.builder().liveness(Duration.ofMillis(99), Duration.ofSeconds(1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("threshold must be between 100 ms and 1 h, but was 99 ms");
    assertThatThrownBy(
            () -> Connection.builder().liveness(Duration.ofHours(2), Duration.ofSeconds(1)))
        .hasMessage("threshold must be between 100 ms and 1 h, but was 2 h");
    assertThatThrownBy(() -> Connection.builder().liveness(Duration.ofSeconds(1), Duration.ZERO))
        .hasMessage("probe must be between 100 ms and 1 h, but was 0 s");
  }
}
