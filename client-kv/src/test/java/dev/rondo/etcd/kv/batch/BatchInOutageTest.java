package dev.rondo.etcd.kv.batch;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.bulk.BulkException;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time what happens to batched calls while all members are down. */
class BatchInOutageTest {
  private static final int CALLS = 20;
  private static final int ODD = 10;

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final KvClient plain = KvClient.over(cluster.connect());

  /** Kills all members, and returns a client that has noticed it. */
  private AsyncKvClient inOutage(boolean isExactlyOnce) {
    AsyncKvClient kv = plain.async().with(call -> call.batching(true).exactlyOnce(isExactlyOnce));
    burst(i -> kv.put("before" + i, "")).forEach(cluster::await);
    cluster.members().forEach(SimulatedMember::kill);
    cluster.advance(ofSeconds(1));
    return kv;
  }

  private static List<CompletableFuture<?>> burst(IntFunction<CompletableFuture<?>> call) {
    return IntStream.range(0, CALLS).mapToObj(call).toList();
  }

  private static EtcdException failure(CompletableFuture<?> call) {
    return catchThrowableOfType(EtcdException.class, () -> Blocking.await(call));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCancelledCallIsNeverSentAndTheOthersSucceed(boolean isExactlyOnce) {
    AsyncKvClient kv = inOutage(isExactlyOnce);
    List<CompletableFuture<?>> puts = burst(i -> kv.put("key" + i, ""));
    cluster.advance(ofMillis(100)); // the batch waits for a connection

    puts.get(ODD).cancel(true);
    EtcdException told = failure(puts.get(ODD));
    cluster.members().forEach(SimulatedMember::heal);

    assertThat(told.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    puts.stream().filter(put -> !put.isCancelled()).forEach(cluster::await);
    assertThat(plain.get(KeyRange.prefix("key")).kvs())
        .hasSize(CALLS - 1)
        .noneMatch(stored -> stored.key().utf8().equals("key" + ODD));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBatchedCallFailsLikeAnUnbatchedCall(boolean isExactlyOnce) {
    AsyncKvClient kv = inOutage(isExactlyOnce);
    List<IntFunction<CompletableFuture<?>>> kinds =
        List.of(
            i -> kv.get("key" + i),
            i -> kv.put("key" + i, ""),
            i -> kv.delete("key" + i),
            i -> kv.putIfAbsent("key" + i, ""));

    for (IntFunction<CompletableFuture<?>> kind : kinds) {
      List<CompletableFuture<?>> calls = burst(kind);

      Duration took = cluster.runUntil("the call has ended", calls.get(ODD)::isDone);

      assertThat(took).isBetween(ofSeconds(10), ofMillis(10_002));
      EtcdException alone = failure(calls.get(0));
      EtcdException batched = failure(calls.get(ODD));
      assertThat(batched.code()).isEqualTo(alone.code());
      assertThat(batched.operation()).isEqualTo(alone.operation());
      assertThat(batched.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
      assertThat(batched).hasMessageContaining("no endpoint could be reached");
    }
  }

  @Test
  void eachCallKeepsItsOwnTimeout() {
    AsyncKvClient kv = inOutage(false);
    AsyncKvClient hasty = kv.with(call -> call.timeout(ofMillis(200)));
    List<CompletableFuture<?>> puts = burst(i -> (i % 2 == 0 ? hasty : kv).put("key" + i, ""));

    cluster.advance(ofMillis(202));

    assertThat(puts)
        .filteredOn(CompletableFuture::isDone)
        .hasSize(CALLS / 2)
        .contains(puts.get(ODD));
  }

  @Test
  void putAllStopsAfterOneTimeoutAndHasWrittenNothing() {
    AsyncKvClient kv = inOutage(false);
    var all =
        kv.putAll(
            IntStream.range(0, 5000).boxed().collect(Collectors.toMap(i -> "key" + i, i -> "")));

    Duration took = cluster.runUntil("the call has ended", all::isDone);

    assertThat(took).isBetween(ofSeconds(10), ofMillis(10_002));
    BulkException failure = (BulkException) failure(all);
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(failure.notDone()).hasSize(5000);
  }
}
