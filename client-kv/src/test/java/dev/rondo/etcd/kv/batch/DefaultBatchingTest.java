package dev.rondo.etcd.kv.batch;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.observer.CallEnd;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.TxnRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests on simulated time which calls a client batches if the application has made no choice. */
@Slow
class DefaultBatchingTest {
  private static final int CALLERS = 64;
  private static final Duration CPU_PER_REQUEST = Duration.ofNanos(500_000);

  private final List<TxnRequest> batches = new ArrayList<>();
  @AutoClose private SimulatedCluster cluster;

  private void start(String version) {
    if (cluster != null) {
      cluster.close();
    }
    cluster = new SimulatedCluster(new EventLoop(1), version);
    batches.clear();
    cluster.members().forEach(member -> member.load().onRequest(this::record));
  }

  private void startBusy(String version) {
    start(version);
    cluster.members().forEach(member -> member.load().queueFor(CPU_PER_REQUEST));
  }

  private void record(MessageLite request) {
    if (request instanceof TxnRequest txn && txn.getSuccessCount() > 1) {
      batches.add(txn);
    }
  }

  private AsyncKvClient connect(ConnectionBuilder<Connection> builder) {
    return KvClient.over(cluster.connect(cluster.newProcess(), builder)).async();
  }

  private AsyncKvClient connect() {
    return connect(Connection.builder());
  }

  private static AsyncKvClient unbatched(AsyncKvClient kv) {
    return kv.with(call -> call.batching(false));
  }

  private CallWaits load(AsyncKvClient kv) {
    return ClosedLoop.run(cluster, kv, CALLERS, ofMillis(300));
  }

  private List<CompletableFuture<?>> burst(IntFunction<CompletableFuture<?>> call) {
    return IntStream.range(0, CALLERS).mapToObj(call).toList();
  }

  @Test
  void getsAreBatchedWhileRequestsQueue() {
    startBusy("3.6.5");
    AsyncKvClient kv = connect();

    CallWaits alone = load(unbatched(kv));
    assertThat(batches).isEmpty();
    CallWaits batched = load(kv);

    assertThat(batched.failed()).isZero();
    assertThat(batched.nanos()).hasSizeGreaterThan(2 * alone.nanos().size());
  }

  @Test
  void writesAreNotBatched() {
    startBusy("3.6.5");
    AsyncKvClient kv = connect();
    load(kv);
    batches.clear();

    burst(i -> kv.put("key" + i, "")).forEach(cluster::await);
    burst(i -> kv.delete("key" + i)).forEach(cluster::await);

    assertThat(batches).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "2, 2", "8, 2", "64, 2", "2, 8", "8, 8", "64, 8", "64, 30"})
  void getsAreNoSlowerOnAClusterWithSpareCapacity(int callers, int delayMillis) {
    start("3.6.5");
    cluster.members().forEach(member -> member.delayClients(ofMillis(delayMillis)));
    AsyncKvClient kv = connect();
    Duration time = ofMillis(delayMillis * 5_000L / callers);

    CallWaits alone = ClosedLoop.run(cluster, unbatched(kv), callers, time);
    CallWaits byDefault = ClosedLoop.run(cluster, kv, callers, time);

    // The margin is for the random delays, which differ between the two runs.
    assertThat(byDefault.percentileMillis(99)).isLessThan(1.05 * alone.percentileMillis(99));
  }

  @Test
  void batchingStopsIfTheClusterHasOnlyBecomeMoreDistant() {
    start("3.6.5");
    ClosedLoop callers = new ClosedLoop(cluster, connect(), 8);
    cluster.advance(ofMillis(100));

    cluster.members().forEach(member -> member.delayClients(ofMillis(10)));
    cluster.advance(ofSeconds(2));
    assertThat(batches).isNotEmpty();
    batches.clear();
    cluster.advance(ofSeconds(20));

    assertThat(batches).isEmpty();
    assertThat(callers.finish().failed()).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"FOLLOWER_SLOW", "LEADER_SLOW", "FOLLOWER_FROZEN", "FOLLOWER_ISOLATED"})
  void aFaultyMemberDelaysNoMoreGetsThanWithoutBatching(PassingFault fault) {
    double alone = delayedShare(fault, false);
    double batched = delayedShare(fault, true);

    assertThat(batches).isNotEmpty();
    assertThat(batched).isLessThanOrEqualTo(alone);
  }

  private double delayedShare(PassingFault fault, boolean isDefault) {
    startBusy("3.6.5");
    AsyncKvClient kv = isDefault ? connect() : unbatched(connect());
    load(kv);
    ClosedLoop callers = new ClosedLoop(cluster, kv, CALLERS);
    fault.begin(cluster);
    cluster.advance(ofSeconds(1));
    cluster.members().forEach(SimulatedMember::heal);
    CallWaits waits = callers.finish();
    assertThat(waits.failed()).isZero();
    long delayed = waits.nanos().stream().filter(wait -> wait > ofMillis(50).toNanos()).count();
    return (double) delayed / waits.nanos().size();
  }

  @ParameterizedTest
  @CsvSource({
    "3.4.0, false",
    "3.4.22, false",
    "3.4.23, true",
    "3.5.0, false",
    "3.5.6, false",
    "3.5.7, true",
    "3.5.16, true",
    "'', false"
  })
  void getsAreBatchedOnlyOnAVersionThatIsKnownNotToCrash(String version, boolean isBatched) {
    startBusy(version);
    AsyncKvClient kv = connect();

    load(kv);
    assertThat(!batches.isEmpty()).as("by default").isEqualTo(isBatched);
    load(kv.with(call -> call.batching(true)));
    assertThat(!batches.isEmpty()).as("with batching").isEqualTo(isBatched);
  }

  @ParameterizedTest
  @CsvSource({"REQUESTS, false", "CONNECTIONS, true"})
  void behindOneAddressGetsAreBatchedOnlyIfTheClientCanAskEachMemberForItsVersion(
      Addressing front, boolean isBatched) {
    startBusy("3.5.16");
    Connection connection = cluster.newProcess(front).connect(Connection.builder());

    load(KvClient.over(connection).async());

    assertThat(!batches.isEmpty()).isEqualTo(isBatched);
  }

  @Test
  void aClientThatMayHaveInterceptorsBatchesOnlyOnRequest() {
    startBusy("3.6.5");
    var interceptor = RequestCounter.ofMessages(message -> true);
    AsyncKvClient intercepted =
        connect(Connection.builder().grpc(GrpcTuning.builder().interceptor(interceptor).build()));
    var channel = GrpcTuning.builder().channel(builder -> builder.intercept(interceptor));

    load(intercepted);
    load(connect(Connection.builder().grpc(channel.build())));
    assertThat(batches).isEmpty();

    load(intercepted.with(call -> call.batching(true)));
    assertThat(batches).isNotEmpty();
  }

  @Test
  void aRejectedBatchFailsOneGetAndSuspendsBatchingForTenSeconds() {
    startBusy("3.6.5");
    AsyncKvClient kv = connect();
    load(kv);

    var gets =
        burst(i -> i == 30 ? kv.get("key", get -> get.revision(Revision.of(1000))) : kv.get("key"));
    cluster.runUntil("all gets have ended", () -> gets.stream().allMatch(get -> get.isDone()));
    assertThat(gets)
        .filteredOn(CompletableFuture::isCompletedExceptionally)
        .containsExactly(gets.get(30));

    batches.clear();
    cluster.advance(ofSeconds(9));
    load(kv);
    assertThat(batches).isEmpty();
    cluster.advance(ofSeconds(1));
    load(kv);
    assertThat(batches).isNotEmpty();
  }

  @Test
  void observersSeeOneGetForEachCall() {
    startBusy("3.6.5");
    Connection connection = cluster.connect();
    List<String> operations = new ArrayList<>();
    connection.addObserver(start -> (CallEnd end) -> operations.add(start.operation()));

    CallWaits waits = load(KvClient.over(connection).async());

    assertThat(batches).isNotEmpty();
    assertThat(operations).hasSameSizeAs(waits.nanos()).containsOnly("get");
  }
}
