package dev.rondo.etcd.coordination;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time which keys count as contenders, and that no contender is overlooked. */
class ContenderKeysTest extends TwoProcesses {
  private final LeaseId lease = second.session(FOREVER).lease();
  private final FaultyProxy proxy = new FaultyProxy();
  private final CoordinationClient proxied =
      CoordinationClient.over(
          cluster.connect(
              cluster.newProcess(),
              Connection.builder().grpc(GrpcTuning.builder().interceptor(proxy).build())));

  /** Go's client and etcd's own lock service use base 16, and Node's {@code etcd3} base 10. */
  @ParameterizedTest
  @CsvSource({"16, 0", "10, 0", "16, 40", "10, 40"})
  void aKeyThatIsNamedAfterItsLeaseHoldsTheLock(int radix, int records) {
    putRecords(records);
    String other = "a/" + Long.toString(lease.value(), radix);
    kv.put(other, "node", put -> put.lease(lease));

    CompletableFuture<Leadership> candidate = first.election("a").campaignAsync("rondo", FOREVER);
    cluster.advance(ofSeconds(1));

    assertThat(candidate).isNotDone();
    assertThat(first.election("a").leader().orElseThrow().value().utf8()).isEqualTo("node");
    assertThat(first.lock("a").tryAcquire()).isEmpty();
    assertThat(first.readLock("a").tryAcquire()).isEmpty();
    kv.delete(other);
    cluster.advance(ofSeconds(1));
    assertThat(candidate).isCompleted();
  }

  @ParameterizedTest
  @ValueSource(strings = {"17", "worker-1", "%d0", "%d.json", "%d/child"})
  void aRecordDoesNotHoldTheLockEvenIfItHasALease(String name) {
    kv.put("a/" + name.formatted(lease.value()), "record", put -> put.lease(lease));
    kv.put("a/" + lease.value(), "record without a lease");

    assertThat(first.lock("a").tryAcquire()).isPresent();
  }

  @ParameterizedTest
  @CsvSource({"false, 0", "true, 0", "false, 40", "true, 40"})
  void aContenderFailsIfTheServerListsKeysWithoutLeases(boolean isReader, int records) {
    putRecords(records);
    second.lock("a").acquire(FOREVER);
    // Only the pages of a crowded range are read without values.
    proxy.changesReads =
        read ->
            read.getKvsBuilderList().stream()
                .filter(key -> records == 0 || key.getValue().isEmpty())
                .forEach(key -> key.clearLease());

    assertRefused(isReader ? proxied.readLock("a") : proxied.lock("a"));
    assertThat(kv.get(KeyRange.prefix("a/")).count()).isEqualTo(records + 1);
  }

  @Test
  void contendersFailIfTheServerListsNoKeys() {
    second.lock("a").acquire(FOREVER);
    proxy.changesReads = read -> read.clearKvs().clearCount();

    assertRefused(proxied.lock("a"));
    var burst = Stream.generate(() -> proxied.lock("a").acquireAsync(FOREVER)).limit(8).toList();
    cluster.advance(ofSeconds(1));
    assertThat(burst).allMatch(CompletableFuture::isCompletedExceptionally);
  }

  private void assertRefused(Lock lock) {
    assertThatThrownBy(() -> lock.acquire(FOREVER))
        .isInstanceOfSatisfying(
            EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.MALFORMED_RESPONSE))
        .hasMessageContaining("without this attempt's key or its lease");
    cluster.advance(MOMENT);
  }

  private void putRecords(int count) {
    for (int i = 0; i < count; i++) {
      kv.put("a/" + (100 + i), "record");
    }
  }
}
