package dev.rondo.etcd.integration.once;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.integration.HeldResponses;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.PutResult;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.run.Lengths;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests when slots are made and deleted, and what they leave no room for. */
class SlotsTest extends OneMember {
  private static Op[] puts(int count) {
    return IntStream.range(0, count).mapToObj(i -> Op.put("key" + i, "")).toArray(Op[]::new);
  }

  @Test
  void readsNeedNoSlotAndSequentialWritesShareOneSlot() {
    once.txn(Txn.when(Compare.missing("key")).then(Op.get("key")));
    assertThat(slots()).isEmpty();
    KvClient tenant = once.namespace("tenant/");

    tenant.put("key", "1");
    tenant.put("key", "2");

    assertThat(slots()).hasSize(1);
    assertThat(tenant.get(KeyRange.all()).count()).isOne();
  }

  @Test
  void writesWaitForAFreeSlotWhenAllSlotsAreInUse() {
    var puts = Stream.generate(() -> once.async().put("key", "")).limit(600).toList();

    puts.forEach(CompletableFuture::join);

    assertThat(version("key")).isEqualTo(600);
    assertThat(slots()).hasSizeBetween(1, 256);
  }

  @Test
  void aWriteThatGetsNoSlotInTimeIsNotApplied() {
    var held =
        Stream.generate(() -> attempts.delayed(() -> once.async().put("held", "")))
            .limit(256)
            .toList();

    var late =
        catchThrowableOfType(
            EtcdException.class,
            () -> once.with(call -> call.timeout(Duration.ofMillis(50))).put("key", ""));
    CompletableFuture<PutResult> patient = once.async().put("key", "");
    held.get(0).retry();
    patient.join();

    assertThat(late).hasMessageContaining("all 256 slots were in use");
    assertThat(late.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(version("key")).isOne();
  }

  @Test
  void anInterruptedWriteThatWaitsForASlotIsNotApplied() {
    var unused =
        Stream.generate(() -> attempts.delayed(() -> once.async().put("held", "")))
            .limit(256)
            .toList();

    Thread.currentThread().interrupt();
    var failure = catchThrowableOfType(EtcdException.class, () -> once.put("key", ""));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
  }

  @Test
  void aSlotThatCannotBeClosedIsDeletedAfterTheOtherWritesOfItsLease() {
    var cancelled = attempts.delayed(() -> once.async().put("cancelled", ""));
    var other = attempts.applied(() -> once.async().put("other", ""));
    attempts.refuseClosings(true);

    cancelled.future().cancel(true);
    cancelled.attempt().lose();
    other.retry();

    await().until(() -> slots().isEmpty());
    sendLate(cancelled.attempt().request);
    once.put("key", "");
    assertThat(version("cancelled")).isZero();
    assertThat(version("other")).isOne();
  }

  @Test
  void aGracefulCloseWaitsForAllStepsOfAWrite() {
    CompletableFuture<PutResult> put = once.async().put("key", "");

    assertThat(etcd.close(Duration.ofMinutes(1))).isTrue();

    put.join();
    await().until(() -> slots().isEmpty());
    assertThat(catchThrowableOfType(EtcdException.class, () -> once.put("key", "")).code())
        .isEqualTo(Code.CLOSED);
  }

  @Test
  void closingDuringALeaseGrantLeavesNoSlot() {
    CompletableFuture<Void> revoking = new CompletableFuture<>();
    CompletableFuture<Void> putEnded = new CompletableFuture<>();
    AtomicBoolean holdsGrant = new AtomicBoolean();
    var responses =
        new HeldResponses(
            method -> {
              if (method.equals("LeaseRevoke")) {
                revoking.complete(null);
                return putEnded;
              }
              return method.equals("LeaseGrant") && holdsGrant.get()
                  ? revoking
                  : CompletableFuture.completedFuture(null);
            });
    Etcd closing =
        builder()
            .grpc(GrpcTuning.builder().interceptor(attempts).interceptor(responses).build())
            .build();
    var unused =
        Stream.generate(() -> attempts.delayed(() -> closing.kv().async().put("held", "")))
            .limit(128)
            .toList();
    holdsGrant.set(true);
    var put = closing.kv().async().put("key", ""); // needs a second lease
    var unusedEnd = put.whenComplete((result, failure) -> putEnded.complete(null));

    closing.close();

    assertThat(catchThrowableOfType(EtcdException.class, () -> Blocking.await(put)).code())
        .isEqualTo(Code.CLOSED);
    await().until(() -> slots().isEmpty()); // far less than their time to live
  }

  @Test
  void aRejectedWriteFailsWithClosedIfTheClientClosesWhileItsSlotIsClosing() {
    CompletableFuture<Void> stalled = attempts.stallClosings();
    var put = once.async().put("key", "", options -> options.lease(LeaseId.of(404)));
    assertThat(stalled).succeedsWithin(PATIENCE);

    etcd.close();

    assertThat(catchThrowableOfType(EtcdException.class, () -> Blocking.await(put)).code())
        .isEqualTo(Code.CLOSED);
  }

  @Test
  void closingTheClientCompletesAllPendingWrites() {
    var puts = Stream.generate(() -> once.async().put("key", "")).limit(1000).toList();

    etcd.close();

    await().until(() -> puts.stream().allMatch(CompletableFuture::isDone));
  }

  @Test
  @Timeout(1800)
  void closedConnectionsLeaveNoSlot() {
    int connections = Lengths.of(20, 10_000);

    IntStream.range(0, connections)
        .parallel()
        .forEach(
            i -> {
              try (Etcd brief = builder().build()) {
                brief.kv().put("key", "");
              }
            });

    assertThat(version("key")).isEqualTo(connections);
    await().until(() -> slots().isEmpty()); // far less than their time to live
  }

  @Test
  void theSlotsOfAnUnreachableClientExpireWithTheirLease() {
    once.put("key", "");
    List<KeyValue> living = slots();
    URI target = URI.create(member.cluster().endpoints().get(0));
    try (TcpProxy proxy = TcpProxy.to(target.getHost(), target.getPort());
        Etcd gone = builder().endpoints(proxy.authority()).build()) {
      gone.kv().put("key", "");

      proxy.refuse();

      assertThat(slots())
          .hasSize(2)
          .allSatisfy(
              slot -> assertThat(member.leases().keepAliveOnce(slot.lease()).ttl()).hasMinutes(1));
      if (Lengths.areFull()) {
        await()
            .atMost(Duration.ofSeconds(90))
            .during(Duration.ofSeconds(3))
            .until(() -> slots().equals(living));
      }
    }
  }

  @Test
  void rejectsATransactionWithNoRoomForTheSlotOperation() {
    var full = catchThrowableOfType(EtcdException.class, () -> once.txn(Txn.of(puts(128))));

    assertThat(full.code()).isEqualTo(Code.TOO_MANY_OPS);
    assertThat(full).hasMessageContaining("has 129 operations, but maxTxnOps is 128");
    assertThat(plain.get(KeyRange.all()).kvs()).isEmpty();
    assertThat(once.txn(Txn.of(puts(127))).results()).hasSize(127);
    Txn twoBranches = Txn.when(Compare.missing("key0")).then(puts(126)).orElse(puts(126));
    assertThat(attempts.applied(() -> once.async().txn(twoBranches)).retry().results())
        .hasSize(126);
    assertThat(once.txn(twoBranches).succeeded()).isFalse();
    assertThat(version("key0")).isEqualTo(3);
  }

  @Test
  void rejectsInvalidSettingsAndWritesUnderTheSlotPrefix() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> once.put("_rondo/slots/mine", ""))
        .withMessageContaining("slotPrefix");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder().slotPrefix("/"))
        .withMessageContaining("a name followed by a slash");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder().maxTxnOps(0))
        .withMessageContaining("at least 4");
    try (Etcd strict = builder().maxTxnOps(4).build()) {
      assertThatThrownBy(() -> strict.kv().txn(Txn.of(puts(4))))
          .hasMessageContaining("maxTxnOps is 4");
    }
  }
}
