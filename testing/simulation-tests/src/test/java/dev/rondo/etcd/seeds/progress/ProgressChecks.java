package dev.rondo.etcd.seeds.progress;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.credentials.Login;
import dev.rondo.etcd.balancer.observer.CallObservation;
import dev.rondo.etcd.balancer.observer.CallStart;
import dev.rondo.etcd.seeds.fault.FaultEffect;
import dev.rondo.etcd.seeds.fault.FaultLog;
import dev.rondo.etcd.seeds.fault.LoggedFault;
import dev.rondo.etcd.seeds.fault.OutageTracker;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.network.Addressing;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that one client makes progress during faults. A wait may take its time without a fault,
 * plus the {@link ManualTimes} of each fault that it has met.
 */
public final class ProgressChecks {
  private static final long LEADER_SEARCH = TimeUnit.SECONDS.toNanos(1);

  private final SimulatedCluster cluster;
  private final EventLoop loop;
  private final FaultLog faults;
  private final SimulatedProcess process;
  private final ClientTraits client;
  private final ManualTimes times;
  private final OutageTracker outages;
  private final long startedAt;
  private final Map<Long, Long> knowsLineSince = new HashMap<>(); // by member

  private @Nullable LoggedFault oldToken; // until the next login
  private int loginTimeouts; // since the last login that has succeeded

  public ProgressChecks(
      SimulatedCluster cluster, FaultLog faults, SimulatedProcess process, ClientTraits client) {
    this.cluster = cluster;
    this.loop = cluster.loop();
    this.startedAt = loop.now();
    this.faults = faults;
    this.process = process;
    this.client = client;
    this.times = new ManualTimes(client, faults);
    Duration reconnect = Duration.ofMillis(ManualTimes.RECONNECT);
    int idChecks = process.front().hasSidecar() ? ManualTimes.ID_CHECKS_AT_PROXY : 1;
    this.outages =
        new OutageTracker(cluster, faults, process, reconnect, reconnect.multipliedBy(idChecks));
  }

  public OutageTracker outages() {
    return outages;
  }

  /** Looks whether the client can reach a quorum. To be called at short intervals. */
  public void tick() {
    outages.update();
  }

  /**
   * Observes the client's logins. Each has a time of its own, and whatever needs a token waits for
   * it, and for the pause after a timeout.
   */
  public CallObservation observeLogin(CallStart call) {
    if (!call.operation().equals("login")) {
      return CallObservation.NONE;
    }
    LoggedFault replaced = oldToken;
    LoggedFault login = faults.begin(FaultEffect.LOGIN, null, process);
    return end -> {
      boolean hasTimedOut = end.code().filter(Login::isTimeout).isPresent();
      long pause = hasTimedOut ? ManualTimes.loginPause(loginTimeouts++) : 0;
      if (end.failure().isEmpty()) {
        loginTimeouts = 0;
      }
      if (replaced != null) {
        replaced.endAt(loop.now());
      }
      login.endAt(loop.now() + TimeUnit.MILLISECONDS.toNanos(pause));
      check(Promise.LOGIN, login.start());
    };
  }

  /** Records a restore, after which etcd does not answer the client's token. */
  public void tokenOutdated() {
    oldToken = faults.begin(FaultEffect.OLD_TOKEN, null, process);
  }

  /** Records that a write of the client's largest size was answered. */
  public void valueArrived(MemberId member) {
    knowsLineSince.putIfAbsent(member.value(), loop.now());
  }

  private boolean knewLineAt(LoggedFault fault) {
    return cluster.members().stream()
        .filter(fault::concerns)
        .allMatch(
            member -> knowsLineSince.getOrDefault(member.id(), Long.MAX_VALUE) < fault.start());
  }

  /** Returns what distances add to one request. */
  public Duration distance() {
    return Duration.ofMillis(client.distance());
  }

  /** Returns how long a call may take without a fault. */
  public Duration usualTime() {
    return Duration.ofMillis(times.base(Promise.WRITE));
  }

  /** Fails the run if a wait that began at {@code since} should be over by now. */
  public void check(Promise promise, long since) {
    long waited = TimeUnit.NANOSECONDS.toMillis(loop.now() - since);
    long allowed = times.base(promise);
    if (waited <= allowed) {
      return;
    }
    List<LoggedFault> met = met(promise, since);
    allowed +=
        ManualTimes.ofRepeatedMoves(promise, met)
            + times.ofPatience(promise, met)
            + times.ofEarlierOutage(promise, met, since)
            + ManualTimes.ofTransfers(met)
            + times.ofUploads(promise, met, this::knewLineAt);
    for (LoggedFault fault : met) {
      allowed +=
          times.delay(promise, fault) + (times.suspends(promise, fault) ? lasted(fault, since) : 0);
      allowed += times.ofEarlierElection(promise, fault, since);
    }
    if (waited > allowed) {
      loop.fail(
          new AssertionError(
              "%s of %s has taken %s ms, but may take %s ms with the faults %s and %s"
                  .formatted(promise, process, waited, allowed, met, client)));
    }
  }

  /** Fails the run if a lease that was last renewed at this time should be renewed again by now. */
  public void checkRenewal(long renewedAt, Duration ttl) {
    check(Promise.RENEWAL, renewedAt + (long) (ttl.toNanos() * ManualTimes.RENEWAL_DUE));
  }

  /** Returns whether no fault can have delayed a call or an event since this time. */
  public boolean isCalmSince(long since) {
    return Stream.of(Promise.WRITE, Promise.EVENT, Promise.RENEWAL)
        .allMatch(promise -> met(promise, since).isEmpty());
  }

  private long lasted(LoggedFault fault, long since) {
    return fault.overlap(since, loop.now()).toMillis();
  }

  /** A fault still counts after its end, for as long as the client may need to get over it. */
  private List<LoggedFault> met(Promise promise, long since) {
    List<LoggedFault> met =
        faults
            .since(0, process)
            .filter(
                fault ->
                    fault.lastsUntil(
                        since
                            - TimeUnit.MILLISECONDS.toNanos(
                                Math.max(ManualTimes.RECONNECT, times.delay(promise, fault)))))
            .toList();
    return needsOnlyLeader(promise) && sparesLeader(met, since) ? List.of() : met;
  }

  private boolean needsOnlyLeader(Promise promise) {
    return promise == Promise.WRITE
        && client.writesToLeader()
        && !client.isExactlyOnce()
        && client.hasTimes();
  }

  private boolean sparesLeader(List<LoggedFault> met, long since) {
    return cluster
        .consensus()
        .leader()
        .filter(leader -> met.stream().noneMatch(fault -> fault.concerns(leader)))
        .filter(leader -> hadFound(leader.id(), since))
        .isPresent();
  }

  /**
   * Behind an L4 load balancer, writes go to a follower until the search has found the leader. That
   * excuses only the writes of a client that has just started.
   */
  private boolean hadFound(long member, long time) {
    return client.front() != Addressing.CONNECTIONS
        || time - startedAt > LEADER_SEARCH
        || knowsLineSince.getOrDefault(member, Long.MAX_VALUE) <= time;
  }
}
