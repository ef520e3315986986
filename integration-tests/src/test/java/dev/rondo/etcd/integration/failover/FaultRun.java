package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.integration.rig.BackgroundLoad.longest;
import static dev.rondo.etcd.integration.rig.BackgroundLoad.rate;
import static dev.rondo.etcd.integration.rig.BackgroundLoad.unknownWrites;
import static dev.rondo.etcd.testing.fault.MemberRole.FOLLOWER;
import static dev.rondo.etcd.testing.fault.MemberRole.LEADER;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.oneaddress.Fronts;
import dev.rondo.etcd.integration.rig.BackgroundLoad;
import dev.rondo.etcd.integration.rig.BackgroundLoad.LoadCall;
import dev.rondo.etcd.integration.rig.ClusterTrait;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.front.Front;
import dev.rondo.etcd.testing.timing.Timed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** Takes a load through the fault of one {@link FaultRow}, and checks its calls. */
final class FaultRun {
  /** Enough that some watch and some renewal are at the faulty member. */
  private static final int APPLICATIONS = 6;

  private static final Duration TTL = ofSeconds(30);

  private final FaultRig rig;
  private final FaultRow row;
  private final List<Etcd> applications = new ArrayList<>();
  private final List<RecordedEvents> watches = new ArrayList<>();
  private BackgroundLoad load;
  private EtcdMember member;
  private MemberId id;

  // Values of System.nanoTime, in their order. Without an election, settled is begun.
  private long warm;
  private long begun;
  private long settled;
  private long ended;
  private long ready;
  private long recovered;
  private long stopped;

  FaultRun(FaultRig rig, FaultRow row) {
    this.rig = rig;
    this.row = row;
  }

  void run() {
    rig.start(row.traits.toArray(ClusterTrait[]::new));
    Etcd client = row.front == null ? connect() : connectBehindFront();
    load = rig.load(client.kv(), row.load);
    awaitCalls();
    warm = System.nanoTime();
    Sleep.of(row.calm);

    for (int i = 0; i < row.times; i++) {
      inflict();
      awaitRecovery(client);
    }
    Sleep.of(row.calm);
    stopped = System.nanoTime();

    checkRules(load.stop());
    row.checks.forEach(check -> check.accept(this));
    row.goals.forEach((what, goal) -> rig.figure(row + ": " + what, goal).check(measure(what)));
  }

  private void configure(ConnectionBuilder<Etcd> builder) {
    row.settings.accept(row.isExactlyOnce ? builder.exactlyOnce() : builder);
    builder.policy(row.policy);
  }

  private Etcd connect() {
    if (row.knowsOneFollower) {
      return rig.connect(this::configure, rig.follower());
    }
    Etcd client = rig.connect(this::configure);
    if (row.policy == PickPolicy.LEADER_FIRST) {
      await()
          .until(() -> client.connection().endpoints().stream().anyMatch(EndpointStatus::isLeader));
    }
    return client;
  }

  /** Connects the applications, and returns the first of them. */
  private Etcd connectBehindFront() {
    Front front = row.front.apply(rig.cluster());
    rig.afterTest(front::close);
    for (int i = 0; i < APPLICATIONS; i++) {
      var builder = Fronts.builder(front);
      configure(builder);
      Etcd etcd = builder.build();
      rig.afterTest(etcd::close);
      applications.add(etcd);
      watches.add(new RecordedEvents());
      etcd.kv().watch(KeyRange.key("config"), watches.get(i));
      await().until(() -> Fronts.hasChoice(etcd));
    }
    return applications.get(0);
  }

  /** The fault lasts until all callers go on in spite of it. */
  private void inflict() {
    member = row.role.in(rig.cluster());
    id = MemberId.of(member.id());
    begun = System.nanoTime();
    settled = begun;
    try (var unused = rig.begin(row.fault, member)) {
      if (row.role == LEADER) {
        rig.cluster().awaitLeaderOtherThan(member);
        settled = System.nanoTime();
      }
      applications.forEach(FaultRun::useAllFeatures);
      watches.forEach(watch -> watch.awaitChanges(APPLICATIONS));
      awaitCalls();
      Sleep.of(row.length.minusNanos(System.nanoTime() - settled));
      ended = System.nanoTime();
    }
  }

  /** A balancer of requests goes on sending some calls to the faulty member, so they are few. */
  private void awaitCalls() {
    if (row.front == null) {
      load.awaitProgress();
    } else {
      load.awaitEachCaller();
    }
  }

  private static void useAllFeatures(Etcd etcd) {
    etcd.kv().put("config", "value");
    assertThat(etcd.kv().get("config")).isPresent();
    assertThat(etcd.kv().get(KeyRange.prefix("config")).count()).isOne();
    try (KeptLease lease = etcd.leases().keep(TTL);
        HeldLock lock = etcd.coordination().lock("job").acquire(TTL)) {
      assertThat(etcd.leases().keepAliveOnce(lease.id()).ttl()).isEqualTo(TTL);
      assertThat(lock.isHeld()).isTrue();
    }
  }

  private void awaitRecovery(Etcd client) {
    if (row.fault.isSilent()) {
      // It may still name a leader, and need many seconds to reconnect to its peers.
      await().pollInterval(ofMillis(10)).until(member::isServing);
    } else {
      member.awaitReady();
    }
    ready = System.nanoTime();
    FaultRig.awaitConnected(client);
    // Behind one address, the search for a lost member pauses for up to a minute.
    if (row.load.readers() > 0 && row.policy != PickPolicy.LEADER_FIRST && row.front == null) {
      await("the member is used again").until(() -> !servedAgain().isEmpty());
    }
    member.awaitApplied();
    recovered = System.nanoTime();
  }

  /** Checks what holds in each row. */
  private void checkRules(List<LoadCall> calls) {
    BackgroundLoad.assertNoReadFailed(calls);
    List<LoadCall> unknown = unknownWrites(calls);
    load.assertAppliedAtMostOnce(calls);
    assertThat(watches).allSatisfy(watch -> assertThat(watch.changes()).hasSize(APPLICATIONS));
    if (row.isExactlyOnce) {
      assertThat(unknown).isEmpty();
    } else if (row.role == FOLLOWER) {
      assertThat(unknownWrites(affected()))
          .hasSizeLessThanOrEqualTo(row.load.writers())
          .allSatisfy(call -> assertThat(call.failure().endpoint()).contains(member.endpoint()));
    }
  }

  /** Returns all calls but those that began after the end of a silent fault. */
  private List<LoadCall> affected() {
    return calls(call -> call.start() < ended || !row.fault.isSilent());
  }

  private List<LoadCall> servedAgain() {
    return calls(call -> call.end() >= ready && call.member().equals(id));
  }

  private List<LoadCall> calls(Predicate<LoadCall> filter) {
    return load.calls().stream().filter(filter).toList();
  }

  private Duration measure(FaultMeasure what) {
    List<LoadCall> calls = affected();
    List<LoadCall> unknown = unknownWrites(calls);
    return switch (what) {
      case ELECTION -> Duration.ofNanos(settled - begun);
      case READS_BACK -> BackgroundLoad.firstSuccess(calls, true, settled);
      case GAP_OF_ALL_READERS -> BackgroundLoad.longestGap(calls, true, settled, ended);
      case GAP_OF_A_READER -> BackgroundLoad.longestGapOfAnyCaller(calls, true, settled, ended);
      case LONGEST_CALL -> longest(calls);
      case LONGEST_WRITE -> longest(calls.stream().filter(call -> !call.isRead()).toList());
      case WRITE_BEYOND_ELECTION -> measure(FaultMeasure.LONGEST_WRITE).minusNanos(settled - begun);
      case LONGEST_UNKNOWN_WRITE -> unknown.isEmpty() ? Duration.ZERO : longest(unknown);
      case LAST_UNKNOWN_WRITE -> BackgroundLoad.lastStartAfter(settled, unknown);
      case USED_AGAIN ->
          Duration.ofNanos(
              Collections.min(servedAgain(), Comparator.comparing(LoadCall::end)).end() - ready);
    };
  }

  void noWriteTimesOut() {
    assertThat(unknownWrites(load.calls()))
        .noneMatch(write -> write.failure().code() == Code.DEADLINE_EXCEEDED);
  }

  void noCallTakesNineSeconds() {
    Timed.check(() -> assertThat(longest(affected())).isLessThan(ofSeconds(9)));
  }

  void onlyWritesInFlightAreUnknown() {
    assertThat(unknownWrites(load.calls()))
        .hasSizeLessThanOrEqualTo(row.load.writers())
        .allSatisfy(write -> assertThat(write.took()).isLessThan(ofSeconds(2)));
  }

  /** The usual rate is the lower of before and after, as other load on this machine may change. */
  void mostOfTheRateStaysAfter(Duration detection) {
    List<LoadCall> calls = load.calls();
    double usual = Math.min(rate(calls, warm, begun), rate(calls, recovered, stopped));
    double meanwhile = rate(calls, begun + detection.toNanos(), ended);
    Timed.check(() -> assertThat(meanwhile).as("calls per second").isGreaterThan(0.6 * usual));
  }

  /**
   * An etcd that was frozen for long has lost its connection to the leader. For a short time it
   * accepts writes that it cannot forward. It reports their unknown outcome itself, after its own
   * timeout of seven seconds. If its return causes an election, the client reports it earlier.
   */
  void laterUnknownWritesAreReportedByTheMember() {
    assertThat(unknownWrites(calls(call -> call.start() >= ended)))
        .map(LoadCall::failure)
        .filteredOn(failure -> !failure.reason().contains("lost on its way to the leader"))
        .map(EtcdException::code)
        .isSubsetOf(Code.TIMEOUT, Code.TIMEOUT_DUE_TO_CONNECTION_LOST);
  }
}
