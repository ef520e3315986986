package dev.rondo.etcd.seeds.progress;

import dev.rondo.etcd.seeds.fault.FaultEffect;
import dev.rondo.etcd.seeds.fault.FaultLog;
import dev.rondo.etcd.seeds.fault.LoggedFault;
import dev.rondo.etcd.simulation.network.Addressing;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * How long each fault may delay a client, in milliseconds. All bounds of progress are here. Each
 * constant names its page in {@code docs/guide} and the section, or its other source.
 */
final class ManualTimes {
  /** The simulation: a few round trips, and the heartbeat that brings a member up to date. */
  private static final long WITHOUT_FAULT = 100;

  /** ARCHITECTURE.md, How the client detects a faulty member: the client measures time in ticks. */
  private static final long TICK = 50;

  /** when-a-member-fails.md, The liveness check: steps 1 and 2, after which reads fail over. */
  private static final long SUSPICION = 100 + 100 + TICK;

  /** when-a-member-fails.md, The liveness check: the timeout of a probe. */
  static final long PROBE = 500;

  /** when-a-member-fails.md, The liveness check: steps 1 and 3, up to the disconnect. */
  private static final long DISCONNECT = 100 + PROBE + TICK;

  /** when-a-member-fails.md, The liveness check: how long a sent plain write keeps waiting. */
  private static final long RETRANSMISSIONS = 100 + 1_600 + TICK;

  /** when-a-member-fails.md, The liveness check: the round trips that are added to that wait. */
  private static final int RETRANSMISSION_ROUND_TRIPS = 8;

  /** when-a-member-fails.md, Watches and caches: the longest pause between two heartbeats. */
  private static final long HEARTBEAT = 1_100 + TICK;

  /** when-a-member-fails.md, Failover times: reads fail over from a lagging follower. */
  private static final long OVERTAKEN = 250 + TICK;

  /**
   * when-a-member-fails.md, When watches fail over more slowly: a watch that is catching up, or
   * that another member would reject, stays for this long.
   */
  private static final long CANNOT_RESUME = 10_000;

  /** endpoints.md, Reconnecting: the longest backoff between two attempts to connect. */
  static final long RECONNECT = 500;

  /** decisions/restore.md, With a new cluster ID: the connections in a row that must report it. */
  static final int ID_CHECKS_AT_PROXY = 10;

  /** when-a-member-fails.md, Authentication during a failure: a login leaves a silent member. */
  private static final long SILENT_LOGIN = 4_000;

  /**
   * authentication.md, Authenticating with a password: the shortest and the longest backoff after a
   * timeout.
   */
  private static final long FIRST_LOGIN_PAUSE = 500;

  private static final long LAST_LOGIN_PAUSE = 8_000;

  /**
   * authentication.md, Authenticating with a password: a rejected token is tried again in its first
   * second.
   */
  private static final long YOUNG_TOKEN = 1_000;

  /** calls-and-retries.md, Backoff and retry budget: the longest backoff. */
  private static final long BACKOFF = 250;

  /** when-a-member-fails.md, When reads fail over more slowly: a stuck read fails over. */
  private static final long STUCK_READ = 1_000 + TICK;

  /** when-a-member-fails.md, etcd's timeout of 7 s: for a request that it has lost. */
  private static final long ETCD_TIMEOUT = 7_000;

  /** decisions/writes.md, Lost writes: a write is overdue, and then two probes are answered. */
  private static final long LOST_WRITE = 1_000 + 600 + TICK;

  /** ARCHITECTURE.md, A watch event: the longest pause before a stream is opened again. */
  private static final long REOPEN = 1_000;

  /** when-a-member-fails.md, When watches fail over more slowly: how long that pause stays long. */
  private static final long REOPEN_RESET = 10_000;

  /** leases.md, Renewal: a third of the time to live, with the spread. */
  static final double RENEWAL_DUE = 1.0 / 3;

  /**
   * decisions/simulation.md, Progress during a fault: an overdue renewal fails over. That is a
   * third of a TTL of up to 6 s.
   */
  private static final long LATE_RENEWAL = 2_000;

  /**
   * The simulation: how many requests in a row may meet a slow member: probes, a grant, a slot, and
   * the call.
   */
  private static final int REQUESTS = 4;

  /**
   * The simulation: the leases that share a stream with the steady ones, and so queue with them at
   * a slow member. They are the session's, the slots' and a short-lived one.
   */
  private static final int OTHER_LEASES = 3;

  /**
   * decisions/writes.md, Rules for slots: a write searches the history of a slot that was taken
   * from it. The number of requests is the simulation's own allowance.
   */
  private static final int LOST_SLOT_REQUESTS = 10;

  /**
   * when-a-member-fails.md, The liveness check: a probe times out while no other member is
   * connected. endpoints.md, Connect timeout: an attempt to connect then times out too.
   */
  private static final long ONE_ADDRESS = 3_000 + 3_000 + REOPEN;

  /**
   * decisions/failover.md, Extra time is always limited: probing and failing over take five round
   * trips, and the retry more.
   */
  private static final int ROUND_TRIPS = 5 + REQUESTS;

  /**
   * when-a-member-fails.md, A member hangs during a large write: the most extra time that large
   * requests get.
   */
  private static final long MAX_UPLOAD = 60_000;

  /** The simulation: that time once the client knows the line, which its writer never fills. */
  private static final long KNOWN_UPLOAD = 1_000;

  /**
   * backup-and-restore.md, Authentication after a restore: a token from before the restore is
   * replaced.
   */
  static final long OLD_TOKEN = 5_000;

  private final ClientTraits client;
  private final FaultLog faults;

  ManualTimes(ClientTraits client, FaultLog faults) {
    this.client = client;
    this.faults = faults;
  }

  /** Returns how long a wait may take without a fault. */
  long base(Promise promise) {
    boolean isStream = promise == Promise.EVENT || promise == Promise.RENEWAL;
    // A stream learns by its end that its token has expired, and may try that at each member.
    long forToken = isStream && client.logsIn() ? client.cluster().members() * REOPEN : 0;
    long forLeases =
        promise == Promise.RENEWAL
            ? (client.load().leases() - 1) * (client.cluster().peerRoundTrip().toMillis() + 2)
            : 0;
    return WITHOUT_FAULT
        + REQUESTS * client.distance()
        + forLeases
        + forToken
        + (promise == Promise.EVENT && client.needsFragments() ? REOPEN : 0);
  }

  /** Returns what one fault adds. */
  long delay(Promise promise, LoggedFault fault) {
    if (fault.effect() == FaultEffect.TRANSFER) {
      return 0;
    }
    if (!client.hasTimes()) {
      return ONE_ADDRESS;
    }
    return ROUND_TRIPS * client.distance()
        + switch (promise) {
          case READ -> ofRead(fault);
          case WRITE -> ofWrite(fault);
          case EVENT -> ofEvent(fault) + (client.checksHistory() ? ofRead(fault) : 0);
          case RENEWAL -> ofRenewal(fault);
          case LOGIN -> ofLogin(fault);
          case DISCONNECT ->
              fault.effect() == FaultEffect.SILENT
                  ? DISCONNECT + (client.writesToLeader() ? 0 : HEARTBEAT)
                  : BACKOFF;
        };
  }

  /** Returns whether nothing is promised for as long as a fault lasts. */
  boolean suspends(Promise promise, LoggedFault fault) {
    boolean hasNoChoice = promise == Promise.WRITE || client.cluster().members() == 1;
    return !client.hasTimes()
        || fault.isAnyOf(FaultEffect.OUTAGE, FaultEffect.PAUSED)
        || (fault.effect() == FaultEffect.LOGIN && promise != Promise.LOGIN)
        || (fault.effect() == FaultEffect.HUNG && hasNoChoice);
  }

  /**
   * Returns how much longer a watch may stay at a member that has failed. when-a-member-fails.md,
   * When watches fail over more slowly: it waits twice as long after each stall, and longer if it
   * cannot resume.
   */
  long ofPatience(Promise promise, List<LoggedFault> met) {
    if (promise != Promise.EVENT || met.stream().noneMatch(ManualTimes::mayCauseMoves)) {
      return 0;
    }
    long stalls = faults.since(0).filter(ManualTimes::mayCauseMoves).count() - 1;
    return ((2L << Math.min(stalls, 10)) - 2) * TICK
        + (faults.hasAny(FaultEffect.COMPACTED) ? CANNOT_RESUME : 0);
  }

  /**
   * Returns what a recent outage adds to a failover of watches. when-a-member-fails.md, When
   * watches fail over more slowly: the backoff has not been reset yet.
   */
  long ofEarlierOutage(Promise promise, List<LoggedFault> met, long since) {
    boolean isRecent =
        faults
            .since(since - TimeUnit.MILLISECONDS.toNanos(REOPEN_RESET))
            .anyMatch(fault -> fault.effect() == FaultEffect.OUTAGE && !met.contains(fault));
    boolean mayMove = promise == Promise.EVENT && met.stream().anyMatch(ManualTimes::mayCauseMoves);
    return isRecent && mayMove ? REOPEN : 0;
  }

  /**
   * Returns what large requests add, which may be on their way to a member that has failed.
   * when-a-member-fails.md, A member hangs during a large write: a read waits a second for them,
   * and nothing does after an election.
   *
   * @param knewLine whether the member of a fault had answered one of them before
   */
  long ofUploads(Promise promise, List<LoggedFault> met, Predicate<LoggedFault> knewLine) {
    List<LoggedFault> stalls = met.stream().filter(ManualTimes::mayCauseMoves).toList();
    if (!client.load().hasLargeValues()
        || stalls.isEmpty()
        || (client.hasOneFault()
            && met.stream()
                .anyMatch(
                    fault ->
                        fault.effect() == FaultEffect.ELECTION
                            && fault.start() > stalls.get(0).start()))) {
      return 0;
    }
    if (promise == Promise.READ || promise == Promise.EVENT) {
      return STUCK_READ;
    }
    boolean knowsLine =
        client.hasOneFault()
            && client.front() == Addressing.ENDPOINTS
            && knewLine.test(stalls.get(0));
    return knowsLine ? KNOWN_UPLOAD : MAX_UPLOAD;
  }

  /** Returns what the bandwidth adds: each request in a row may meet the longest queue. */
  static long ofTransfers(List<LoggedFault> met) {
    return REQUESTS
        * met.stream()
            .filter(fault -> fault.effect() == FaultEffect.TRANSFER)
            .mapToLong(fault -> fault.overlap(0, Long.MAX_VALUE).toMillis())
            .max()
            .orElse(0);
  }

  private static boolean mayCauseMoves(LoggedFault fault) {
    return fault.isAnyOf(
        FaultEffect.SILENT,
        FaultEffect.ISOLATED,
        FaultEffect.HUNG,
        FaultEffect.BEHIND,
        FaultEffect.SLOW_DISK,
        FaultEffect.LATE);
  }

  /**
   * Returns what an election adds for a write that began just after it, at a follower that may
   * still forward to the old leader. decisions/writes.md, Lost writes: such a write does not count
   * as lost, because the leader has not changed meanwhile.
   */
  long ofEarlierElection(Promise promise, LoggedFault fault, long since) {
    boolean isJustBefore =
        fault.effect() == FaultEffect.ELECTION
            && fault.start() < since
            && TimeUnit.NANOSECONDS.toMillis(since - fault.start()) <= WITHOUT_FAULT;
    return promise == Promise.WRITE && !client.writesToLeader() && isJustBefore ? ETCD_TIMEOUT : 0;
  }

  /** Returns the pause after a login that has timed out, as have so many before it. */
  static long loginPause(int earlierTimeouts) {
    return (long) Math.min(FIRST_LOGIN_PAUSE * Math.pow(2, earlierTimeouts), LAST_LOGIN_PAUSE);
  }

  /**
   * Returns what several faults add beyond their sum. when-a-member-fails.md, When reads fail over
   * more slowly: a read that has failed over once waits until it is stuck, and each failover
   * doubles that time.
   */
  static long ofRepeatedMoves(Promise promise, List<LoggedFault> met) {
    long moves = met.stream().filter(ManualTimes::mayCauseMoves).count();
    boolean reads = promise == Promise.READ || promise == Promise.EVENT;
    return reads && moves > 1 ? ((1L << Math.min(moves, 10)) - 2) * STUCK_READ : 0;
  }

  private long ofRead(LoggedFault fault) {
    return switch (fault.effect()) {
      case SILENT -> client.readsFromLeader() ? DISCONNECT + BACKOFF : SUSPICION;
      case ISOLATED, HUNG -> OVERTAKEN;
      case ONE_WAY -> fault.delay().toMillis();
      case BEHIND, SLOW_DISK, LATE -> ofSlowMember(fault);
      case BROKEN -> BACKOFF + (client.logsIn() ? YOUNG_TOKEN : 0);
      case ELECTION ->
          BACKOFF + (client.readsFromLeader() && client.mayNotKnowStatus() ? YOUNG_TOKEN : 0);
      case REPEATED, OUTAGE, PAUSED, LOGIN -> BACKOFF;
      case COMPACTED, REMOVED, TRANSFER -> 0;
      case OLD_TOKEN -> OLD_TOKEN;
    };
  }

  private long ofWrite(LoggedFault fault) {
    return switch (fault.effect()) {
      case SILENT ->
          client.isExactlyOnce()
              ? DISCONNECT + BACKOFF
              : RETRANSMISSIONS + RETRANSMISSION_ROUND_TRIPS * client.distance();
      case ISOLATED -> client.writesToLeader() ? STUCK_READ : ETCD_TIMEOUT;
      case HUNG -> STUCK_READ;
      case ELECTION -> client.mayNotKnowStatus() ? ETCD_TIMEOUT : LOST_WRITE;
      case BEHIND, SLOW_DISK, LATE -> ofSlowMember(fault) + ofLostSlot(fault);
      default -> ofRead(fault);
    };
  }

  private long ofEvent(LoggedFault fault) {
    long move = HEARTBEAT + OVERTAKEN;
    return switch (fault.effect()) {
      case SILENT, ISOLATED, HUNG -> move;
      case ONE_WAY -> fault.delay().toMillis();
      case BEHIND, SLOW_DISK, LATE ->
          client.cluster().members() == 1
              ? ofSlowMember(fault)
              : Math.min(move, ofSlowMember(fault));
      case BROKEN, OUTAGE, PAUSED, LOGIN -> REOPEN;
      case REPEATED -> BACKOFF;
      case ELECTION, COMPACTED, REMOVED, TRANSFER -> 0;
      case OLD_TOKEN -> OLD_TOKEN;
    };
  }

  private long ofRenewal(LoggedFault fault) {
    return switch (fault.effect()) {
      case SILENT -> DISCONNECT + REOPEN;
      case ISOLATED, HUNG -> LATE_RENEWAL;
      case BEHIND, SLOW_DISK, LATE ->
          ofSlowMember(fault)
              + (client.load().leases() - 1 + OTHER_LEASES) * fault.delay().toMillis();
      case BROKEN, OUTAGE, PAUSED, LOGIN -> REOPEN;
      default -> ofRead(fault);
    };
  }

  private long ofLogin(LoggedFault fault) {
    return switch (fault.effect()) {
      case SILENT -> DISCONNECT + SILENT_LOGIN;
      case ISOLATED, HUNG, ELECTION -> ETCD_TIMEOUT;
      default -> ofRead(fault);
    };
  }

  private long ofLostSlot(LoggedFault slow) {
    boolean mayBeLost = client.isExactlyOnce() && faults.hasAny(FaultEffect.REMOVED);
    return mayBeLost ? LOST_SLOT_REQUESTS * slow.delay().toMillis() : 0;
  }

  private static long ofSlowMember(LoggedFault fault) {
    return REQUESTS * fault.delay().toMillis();
  }
}
