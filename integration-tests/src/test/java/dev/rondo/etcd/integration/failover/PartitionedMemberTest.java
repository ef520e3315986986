package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.integration.kv.KvCall;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.wire.KVGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests a member that is isolated from its peers but still reachable for the client. */
@FullRun.Scenarios
@Timeout(120)
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SharedCluster#partitionable")
class PartitionedMemberTest {
  private static final Duration DEADLINE = Duration.ofSeconds(5);
  private static final Duration BRIEF = Duration.ofSeconds(1);

  /**
   * Ends before the client retries a read on another member, which it does after a second without a
   * response.
   */
  private static final Duration BRIEFER = Duration.ofMillis(700);

  /** Enough calls to reach each of three members three times. */
  private static final int CALLS = 9;

  private final SharedCluster shared;
  private final EtcdBackend backend;
  private final EtcdCluster cluster;
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
  private final RequestCounter attempts = RequestCounter.ofService(KVGrpc.SERVICE_NAME);
  private final List<EtcdMember> isolated = new ArrayList<>();
  private final List<Etcd> clients = new ArrayList<>();

  PartitionedMemberTest(SharedCluster shared) {
    this.shared = shared;
    this.backend = shared.backend();
    this.cluster = shared.cluster();
  }

  @AfterEach
  void heal() {
    clients.forEach(Etcd::close);
    isolated.forEach(EtcdMember::heal);
    cluster.awaitHealthy(PATIENCE);
  }

  private Etcd connect(EtcdMember... members) {
    return connect(PickPolicy.QUICKEST, members);
  }

  private Etcd connect(PickPolicy policy, EtcdMember... members) {
    List<String> urls = Arrays.stream(members).map(EtcdMember::endpoint).toList();
    Etcd client =
        Etcd.builder()
            .endpoints(urls)
            .policy(policy)
            .listener(events::add)
            .grpc(GrpcTuning.builder().interceptor(attempts).build())
            .build();
    clients.add(client);
    await().until(() -> AllConnected.of(client.connection()));
    client.kv().put("key", "before");
    return client;
  }

  private static KvClient within(Duration deadline, Etcd client) {
    return client.kv().with(call -> call.timeout(deadline));
  }

  private void isolate(EtcdMember member) {
    isolated.add(member);
    member.isolate();
  }

  private static void awaitNotice(EtcdMember member) {
    await().until(() -> member.status().getLeader() == 0);
  }

  private EtcdMember follower() {
    return cluster.followers().get(0);
  }

  /** Returns {@code other} and the leader. */
  private EtcdMember[] followerAnd(EtcdMember other) {
    return new EtcdMember[] {other, cluster.leader()};
  }

  @Test
  void putsGoOnThroughTheOthersAfterOneThatEndedAsUnknown() {
    assertWritesGoOn(KvCall.PUT);
  }

  @Test
  void deletesGoOnThroughTheOthersAfterOneThatEndedAsUnknown() {
    assertWritesGoOn(KvCall.DELETE);
  }

  @Test
  void transactionsGoOnThroughTheOthersAfterOneThatEndedAsUnknown() {
    assertWritesGoOn(KvCall.TXN);
  }

  /**
   * Until the member detects the partition, it accepts writes that it cannot forward. After that,
   * it rejects them immediately.
   */
  private void assertWritesGoOn(KvCall write) {
    EtcdMember member = follower();
    Etcd client = connect(followerAnd(member));

    isolate(member);
    List<KvCall.KvCallResult> before = tried(2, write, within(BRIEF, client));
    awaitNotice(member);
    List<KvCall.KvCallResult> after = tried(CALLS, write, within(DEADLINE, client));

    assertThat(before)
        .filteredOn(KvCall.KvCallResult::hasFailed)
        .hasSizeLessThanOrEqualTo(1)
        .allSatisfy(
            call ->
                assertThat(call.failure())
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining(member.endpoint()));
    assertThat(after).extracting(KvCall.KvCallResult::failure).containsOnlyNulls();
    assertNotServedBy(member, after);
  }

  private static List<KvCall.KvCallResult> tried(int count, KvCall call, KvClient kv) {
    return Stream.generate(() -> call.tried(kv, "key")).limit(count).toList();
  }

  private static void assertNotServedBy(EtcdMember member, List<KvCall.KvCallResult> calls) {
    assertThat(calls)
        .extracting(call -> call.header().memberId())
        .doesNotContain(MemberId.of(member.id()));
  }

  @Test
  void everyReadIsAnsweredByAnotherMemberWithinItsDeadline() {
    EtcdMember member = follower();
    Etcd client = connect(followerAnd(member));

    isolate(member);
    List<KvCall.KvCallResult> reads = tried(CALLS, KvCall.GET, within(DEADLINE, client));

    assertThat(reads).extracting(KvCall.KvCallResult::failure).containsOnlyNulls();
    assertNotServedBy(member, reads);
    told("longest read right after the partition", reads);
  }

  private void told(String what, List<KvCall.KvCallResult> calls) {
    System.out.printf(
        "[figure] %s, %s: %d ms%n", backend, what, KvCall.KvCallResult.longest(calls).toMillis());
  }

  /** The member may detect the timeout before the client does. */
  @Test
  void ofTwoReadsWithAShortDeadlineOneFailsAtMost() {
    EtcdMember member = follower();
    Etcd client = connect(followerAnd(member));

    isolate(member);
    List<KvCall.KvCallResult> reads = tried(2, KvCall.GET, within(BRIEFER, client));

    assertThat(reads)
        .filteredOn(KvCall.KvCallResult::hasFailed)
        .hasSizeLessThanOrEqualTo(1)
        .allSatisfy(
            read ->
                assertThat(read.failure().code())
                    .isIn(Code.DEADLINE_EXCEEDED, Code.SERVER_DEADLINE_EXCEEDED));
  }

  @Test
  void localReadsAreAnsweredByTheMemberThatIsCutOff() {
    EtcdMember member = follower();
    Etcd client = connect(member);
    MemberId id = MemberId.of(member.id());

    isolate(member);
    List<KvCall.KvCallResult> before = tried(2, KvCall.LOCAL_GET, within(DEADLINE, client));
    awaitNotice(member);
    List<KvCall.KvCallResult> after = tried(2, KvCall.LOCAL_GET, within(DEADLINE, client));

    assertThat(List.of(before, after))
        .allSatisfy(
            reads ->
                assertThat(reads).extracting(read -> read.header().memberId()).containsOnly(id));
  }

  @Test
  void everyReadIsAnsweredWithinItsDeadlineWhenTheLeaderIsCutOff() {
    EtcdMember leader = cluster.leader();
    Etcd client = connect(leader, follower());

    isolate(leader);
    List<KvCall.KvCallResult> reads = tried(CALLS, KvCall.GET, within(DEADLINE, client));

    assertThat(reads).extracting(KvCall.KvCallResult::failure).containsOnlyNulls();
    assertNotServedBy(leader, reads);
    told("longest read right after the partition", reads);
  }

  @Test
  void aFollowerAnswersAReadOnceThereIsAnotherLeader() {
    Etcd client = connect(follower());

    isolate(cluster.leader());
    List<KvCall.KvCallResult> reads = tried(2, KvCall.GET, within(DEADLINE, client));

    assertThat(reads).extracting(KvCall.KvCallResult::failure).containsOnlyNulls();
    told("longest read right after the partition", reads);
  }

  @Test
  void callsSucceedAtOnceWithOtherEndpointsInThePlaceOfOneThatIsCutOff() {
    EtcdMember member = follower();
    Etcd client = connect(member);
    KvClient kv = within(DEADLINE, client);

    isolate(member);
    CompletableFuture<?> waiting = kv.async().get("key");
    client
        .connection()
        .replaceEndpoints(shared.others(member).stream().map(EtcdMember::endpoint).toList());
    List<KvCall.KvCallResult> calls = new ArrayList<>(tried(CALLS, KvCall.GET, kv));
    calls.addAll(tried(CALLS, KvCall.PUT, kv));

    assertThat(calls).extracting(KvCall.KvCallResult::failure).containsOnlyNulls();
    assertNotServedBy(member, calls);
    assertThat(waiting).succeedsWithin(DEADLINE);
  }

  @Test
  void theRevisionOfALocalAnswerTellsThatItIsStale() {
    EtcdMember member = follower();
    Etcd client = connect(cluster.members().toArray(EtcdMember[]::new));
    KvClient kv = within(DEADLINE, client);
    Etcd alone = connect(member);

    isolate(member);
    awaitNotice(member);
    Revision written = kv.put("key", "after").header().revision();
    List<ResponseHeader> stale =
        List.of(KvCall.LOCAL_GET.of(alone.kv(), "key"), KvCall.LOCAL_TXN.of(alone.kv(), "key"));
    member.heal();

    assertThat(stale)
        .allSatisfy(
            header -> {
              assertThat(header.memberId()).isEqualTo(MemberId.of(member.id()));
              assertThat(header.revision()).isLessThan(written);
            });
    await().until(() -> KvCall.LOCAL_GET.of(alone.kv(), "key").revision(), written::equals);
  }

  @Test
  void aMemberThatIsCutOffCostsAFewReadsOneMoreAttemptAndWritesNone() {
    int calls = Lengths.of(150, 1_500);
    EtcdMember member = follower();
    // the default policy would send copies as well
    Etcd client =
        connect(PickPolicy.LEADER_FOR_WRITES, cluster.members().toArray(EtcdMember[]::new));
    KvClient kv = within(DEADLINE, client);

    isolate(member);
    awaitNotice(member);
    List<Integer> needed = new ArrayList<>();
    for (KvCall call : List.of(KvCall.GET, KvCall.PUT, KvCall.DELETE, KvCall.TXN)) {
      for (int i = 0; i < calls; i++) {
        int before = attempts.count();
        call.of(kv, "key");
        needed.add(attempts.count() - before);
      }
    }

    long two = needed.stream().filter(count -> count == 2).count();
    System.out.printf(
        "[figure] %s, member cut off from its peers: %d of %d calls took 2 attempts, none more%n",
        backend, two, needed.size());
    assertThat(needed).allSatisfy(count -> assertThat(count).isBetween(1, 2));
    assertThat(two).isBetween(1L, calls / 20L);
    assertThat(needed.subList(calls, needed.size())).containsOnly(1);
  }
}
