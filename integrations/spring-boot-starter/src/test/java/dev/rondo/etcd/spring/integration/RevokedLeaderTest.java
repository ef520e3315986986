package dev.rondo.etcd.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/**
 * Revokes the lease of a leader in real etcd. The leader only learns of that afterwards, so the
 * tests print for how long two candidates have said that they lead.
 */
@Slow
class RevokedLeaderTest {
  private static final String BACKENDS = "dev.rondo.etcd.testing.etcd.EtcdBackend#all";
  private static final int ROUNDS = Integer.getInteger("rondo.revocations", 2);

  private final List<String> calls = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @MethodSource(BACKENDS)
  void stepsDownAndCanLeadAgainWithSpringsInitiator(EtcdBackend backend) {
    try (ElectionStore store = ElectionStore.on(backend)) {
      revokeInTurn(
          "Spring's initiator on " + backend,
          store,
          candidate -> {
            var locks = new EtcdLockRegistry(store.connect().coordination(), "");
            return store.start(new LockRegistryLeaderInitiator(locks, candidate)).getContext();
          });
    }
  }

  @ParameterizedTest
  @MethodSource(BACKENDS)
  void stepsDownAndCanLeadAgainWithRondosInitiator(EtcdBackend backend) {
    try (ElectionStore store = ElectionStore.on(backend)) {
      revokeInTurn(
          "Rondo's initiator on " + backend,
          store,
          candidate ->
              store
                  .start(new EtcdLeaderInitiator(store.connect().coordination(), candidate))
                  .getContext());
    }
  }

  @Test
  void aLeaderThatHasNotNoticedItsRevocationCannotWrite() {
    try (ElectionStore store = ElectionStore.companion()) {
      TcpProxy network = store.newProxy();
      LeaderTerm former = awaitTerm(store, store.connect(network.authority()));
      KvClient fenced = former.kv().with(call -> call.idempotent(true));

      network.withhold(TcpProxy.Direction.TO_CLIENT);
      store.operator.leases().revoke(store.leader().lease());
      LeaderTerm next = awaitTerm(store, store.operator);
      next.kv().put("report", "next");
      assertThat(former.isLeader()).as("there are two leaders").isTrue();
      var write = fenced.async().put("report", "former");
      network.heal();

      assertThatThrownBy(write::join)
          .cause()
          .hasFieldOrPropertyWithValue("code", Code.GUARD_FAILED);
      assertThat(former.isLeader()).isFalse();
      assertThat(next.token()).isGreaterThan(former.token());
      assertThat(store.keys("report").get(0).value().utf8()).isEqualTo("next");
    }
  }

  private LeaderTerm awaitTerm(ElectionStore store, Etcd etcd) {
    var initiator =
        store.start(
            new EtcdLeaderInitiator(
                etcd.coordination(), new RecordingCandidate("any", calls), Duration.ofMinutes(1)));
    return await().until(initiator::term, term -> term.isPresent()).orElseThrow();
  }

  private void revokeInTurn(String name, ElectionStore store, Function<Candidate, Context> start) {
    Context first = start.apply(new RecordingCandidate("a", calls));
    await().until(first::isLeader);
    List<Context> both = List.of(first, start.apply(new RecordingCandidate("b", calls)));
    List<Long> overlaps = new ArrayList<>();

    for (int round = 0; round < ROUNDS; round++) {
      store.awaitCandidates(2);
      var unused = store.operator.leases().async().revoke(store.leader().lease());
      overlaps.add(awaitHandOver(both.get(round % 2), both.get((round + 1) % 2)).toMillis());
    }

    await().untilAsserted(() -> assertThat(calls).contains("a revoked", "b revoked"));
    System.out.println(
        name + ", milliseconds with two leaders: " + overlaps.stream().sorted().toList());
  }

  /** Returns for how long both have led, to about a millisecond. */
  private static Duration awaitHandOver(Context former, Context next) {
    List<Long> bothLed = new ArrayList<>();
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .until(
            () -> {
              if (next.isLeader() && former.isLeader()) {
                bothLed.add(System.nanoTime());
              }
              return next.isLeader() && !former.isLeader();
            });
    return Duration.ofNanos(bothLed.isEmpty() ? 0 : System.nanoTime() - bothLed.get(0));
  }
}
