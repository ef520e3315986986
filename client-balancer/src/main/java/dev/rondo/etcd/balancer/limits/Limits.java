package dev.rondo.etcd.balancer.limits;

import static java.lang.Math.max;
import static java.lang.Math.min;

/**
 * All limits by which members are probed and judged, and attempts are moved. Every time is in
 * nanoseconds.
 *
 * <p>A constant is its own bound. A method grows with the estimates in this record, and names its
 * usual and its longest time, with the default {@link LivenessSettings}. No estimate counts for
 * more than {@link #MAX_ESTIMATE}, so it may delay a verdict, but never prevent it.
 *
 * @param roundTrip the most of: the shortest of this member, what even the quickest member takes at
 *     present, and what the latest login took, less the time since
 * @param quorumTime what the quickest member takes at present to confirm a quorum
 * @param readTime the average of recent calls that may be retried
 * @param writeTime the average of recent writes
 */
public record Limits(
    LivenessSettings settings, long roundTrip, long quorumTime, long readTime, long writeTime) {
  /** Members are judged this often, so each step of a failover takes whole ticks. */
  public static final long TICK = millis(50);

  /** A longer time is neither distance nor work, but a stall. */
  public static final long MAX_ESTIMATE = millis(1_000);

  /** A healthy member that is near responds to a probe within this time. */
  public static final long PROMPT = millis(100);

  /**
   * The probe response time from which a member counts as busy. A member that takes this long has a
   * queue of requests, or is on another continent.
   */
  public static final long BUSY_RESPONSE_TIME = millis(200);

  /**
   * The longest grace period in which members may catch up after a stall that they shared. A busy
   * member needs about this long to respond.
   */
  public static final long MAX_CATCH_UP_GRACE = millis(200);

  /**
   * The interval at which the other members are probed again while a probe waits behind uploads. A
   * busy member needs about this long to respond.
   */
  public static final long COMPARISON_INTERVAL = millis(200);

  /**
   * How long a single response must have been arriving before the network counts as saturated. A
   * shorter transfer delays other responses no more than a busy member does.
   */
  public static final long SATURATING_TRANSFER_TIME = millis(200);

  /**
   * The shortest gap in the data of a partly received message after which the message counts as
   * stuck. A busy member explains any shorter gap.
   */
  private static final long MIN_MESSAGE_GAP = millis(200);

  /**
   * The most that slow reads or quorum probes can raise the time after which a read or a quorum
   * probe is overdue. However slow the cluster is, a request that has waited this long is worth a
   * probe.
   */
  private static final long MAX_OVERDUE_READ_TIME = millis(500);

  /**
   * The shortest time after which a call other than a linearizable read is overdue. These calls
   * only fail over once they are stuck, so an earlier probe would not help them.
   */
  private static final long MIN_OVERDUE_CALL_TIME = millis(500);

  /**
   * The delay between the response to one watch progress request and the next request. It limits
   * the load on etcd to about two requests per second for each stream.
   */
  public static final long PROGRESS_REQUEST_INTERVAL = millis(500);

  /**
   * How long a connection attempt may make no progress before the client considers a second
   * attempt. A handshake with a healthy member takes much less.
   */
  public static final long CONNECT_HANG_TIME = millis(500);

  /** etcd's default. It is also the least that a new leader adds to each lease. */
  public static final long ELECTION_TIMEOUT = millis(1_000);

  /**
   * A heartbeat that waits this long makes watches stale. An election is usually shorter. It is
   * also the longest pause of the ticks while a stream is open.
   */
  public static final long STALE_AFTER = millis(2_000);

  /** A stream without events for this long is quiet. A frame of HTTP/2 takes 131 ms at 1 Mbit/s. */
  public static final long QUIET_STREAM = millis(200);

  /** Events that arrive so long after their revision was confirmed show a backlog. */
  public static final long BACKLOG = millis(1_000);

  /** A shorter pause does not end a backlog. etcd serves watches that lag every 100 ms. */
  public static final long BACKLOG_PAUSE = millis(500);

  /** A longer gap between confirmations counts as a stall. The default heartbeat leaves none. */
  public static final long STALL = millis(1_500);

  /** While no other member responds, it may be this machine that is cut off or overloaded. */
  public static final long LONE_TIMEOUT = millis(3_000);

  /** A probe or a refusal that is older says nothing about the present. */
  public static final long MAX_EVIDENCE_AGE = millis(3_000);

  /** If a leader continues after a pause, its followers may be the first to answer, by so much. */
  public static final long HEAD_START = millis(250);

  /**
   * The member of a quorum probe that has waited this long may be silent. An earlier disconnect
   * would end streams that could have stayed.
   */
  public static final long SILENT_QUORUM_PROBE = millis(800);

  /**
   * The longest pause before a failed heartbeat, a probe of a member that is behind, or advice to a
   * stream is repeated.
   */
  public static final long REPEAT = millis(1_000);

  /**
   * The longest pause between an idle client's probes. NATs and firewalls drop connections after a
   * few minutes.
   */
  public static final long IDLE = millis(60_000);

  /** An average is taken over so many calls, so that one election does not decide it. */
  public static final int AVERAGED_CALLS = 64;

  /** TCP fills its packets with more than this, while a ping or a health check takes less. */
  public static final int FULL_PACKET_BYTES = 512;

  /** So many bytes of responses in one tick may fill a line: 1 Mbit/s carries 6,250. */
  public static final int BURST_BYTES = 4_096;

  /** Caps the estimates. */
  public Limits {
    roundTrip = min(roundTrip, MAX_ESTIMATE);
    quorumTime = min(quorumTime, MAX_ESTIMATE);
    readTime = min(readTime, MAX_ESTIMATE);
    writeTime = min(writeTime, MAX_ESTIMATE);
  }

  public Limits with(long roundTrip, long quorumTime) {
    return new Limits(settings, roundTrip, quorumTime, readTime, writeTime);
  }

  /** A member that owes a response is probed after this time without data: 100 ms, at most 2 s. */
  public long quiet() {
    return atLeast(settings.quietThreshold().toNanos(), 2);
  }

  /**
   * A probe that waits this long makes its member silent, or without a quorum: 100 ms, at most 3 s.
   */
  public long probeWait() {
    return atLeast(PROMPT, 3);
  }

  /**
   * A member may be the only silent one for this long. Each answered health check adds the same:
   * 500 ms.
   */
  public long probeTimeout() {
    return wholeTicks(settings.probeTimeout().toNanos());
  }

  /** As {@link #probeTimeout}, for the disconnect: 500 ms, at most 2 s. */
  public long disconnect() {
    return atLeast(probeTimeout(), 2);
  }

  /** Whatever else happens, a member is disconnected this long after its probe has arrived: 3 s. */
  public long loneDisconnect() {
    return max(probeTimeout(), LONE_TIMEOUT);
  }

  /** A quorum probe is late after this time: 100 ms, at most 2 s. */
  public long lateProbe() {
    return atLeast(
        clamp(2 * quorumTime, settings.quietThreshold().toNanos(), MAX_OVERDUE_READ_TIME), 2);
  }

  /** The same for a linearizable read. All reads may be large: 100 ms, at most 2 s. */
  public long lateRead() {
    return max(lateProbe(), min(wholeTicks(2 * readTime), MAX_OVERDUE_READ_TIME));
  }

  /** The same for other calls, which only move once they are stuck: 500 ms, at most 2 s. */
  public long lateCall() {
    return max(lateProbe(), MIN_OVERDUE_CALL_TIME);
  }

  /** Requests that wait this long may be queued in a full line: 200 ms, at most 3 s. */
  public long lateUpload() {
    return atLeast(UploadLimits.MIN_OVERDUE_TIME, 3);
  }

  /**
   * A write, which queues three times, puts the quorum in doubt after this time: 250 ms, at most 3
   * s.
   */
  public long overdueWrite() {
    return atLeast(farAbove(writeTime) / 4, 3);
  }

  /**
   * Any call leaves a member that is behind after this time: 1 s, at most 10 s. Each move doubles
   * it, up to 64 times as much, or a call would never finish while all members stall in turn.
   */
  public long stuckCall(int moves) {
    return doubled(farAbove(readTime), moves);
  }

  /**
   * After this time, probes decide whether a write is lost: 250 ms, at most 2.5 s. Each level of
   * patience quadruples it, up to 64 times as much, because the cluster may only be slow.
   */
  public long lostWrite(int level) {
    return doubled(wholeTicks(farAbove(readTime) / 4), 2 * level);
  }

  /**
   * Behind a balancer of requests, a small request is late after this time: 100 ms, at most 2 s.
   */
  public long lateAtBalancer() {
    return atLeast(max(PROMPT, 2 * quorumTime), 2);
  }

  /**
   * There, a read of one key is copied after this time, and other calls are repeated after twice as
   * much: 100 ms, at most 3 s.
   */
  public long repeatAtBalancer(boolean isWrite) {
    return lateAtBalancer() + wholeTicks(isWrite ? writeTime : readTime);
  }

  /**
   * A call that has been repeated more often than bad luck explains may need that long at any
   * member. Every second repetition then doubles its time, up to 64 times as much.
   */
  public static long backedOff(long time, int repetitions) {
    return doubled(time, (repetitions - BalancerLimits.UNLUCKY_REQUESTS) / 2);
  }

  /** A message that has arrived for this time is stuck after a pause of 200 ms, at most 1 s. */
  public static long stuckMessage(long arrivedFor) {
    return min(MIN_MESSAGE_GAP + 2 * arrivedFor, MAX_ESTIMATE);
  }

  /**
   * Returns a time that an election usually stays below, and that is ten times the average at
   * least.
   */
  private static long farAbove(long average) {
    return max(ELECTION_TIMEOUT, wholeTicks(10 * average));
  }

  /** Extends a limit to a number of round trips. */
  private long atLeast(long limit, int roundTrips) {
    return wholeTicks(max(limit, roundTrips * roundTrip + TICK - 1));
  }

  /** Rounds a time down. */
  public static long wholeTicks(long time) {
    return time / TICK * TICK;
  }

  /** Doubles a time, up to 64 times as much. */
  public static long doubled(long time, int times) {
    return time << clamp(times, 0, MoveLimits.MAX_DOUBLINGS);
  }

  /** Returns a value within these limits. If they conflict, {@code most} wins. */
  public static long clamp(long value, long least, long most) {
    return min(max(value, least), most);
  }

  private static long millis(double millis) {
    return (long) (millis * 1_000_000);
  }

  /**
   * Large requests. A member sends nothing while it receives one, so the time for them is added to
   * the limits above.
   */
  public static final class UploadLimits {
    /** One frame of HTTP/2. Requests that fit into it arrive one by one, and get no time. */
    public static final int MAX_SMALL_BYTES = 16_384;

    /** 1 Mbit/s, which is assumed until the line has shown more. */
    public static final long SLOWEST_BYTE = millis(0.008);

    /**
     * A traffic shaper lets short bursts pass, so a request says nothing about one that is so many
     * times larger.
     */
    public static final int SIMILAR_SIZE = 4;

    /** An upload gets so many times what it should take, because others share the line. */
    public static final int MARGIN = 3;

    /** The most that a call or a probe gets for all uploads ahead of it. */
    public static final long MAX_ALLOWANCE = millis(60_000);

    /** A measurement loses most of its weight once later uploads have taken this long. */
    public static final long MEMORY = millis(1_000);

    /**
     * The shortest wait after which a request may be queued in a saturated link. A busy member
     * explains any shorter wait.
     */
    private static final long MIN_OVERDUE_TIME = millis(200);

    /**
     * The link counts as saturated if the overdue requests would take longer than this to upload at
     * the slowest assumed speed. Such a queue can delay a probe beyond the default probe timeout.
     */
    public static final long SATURATING_UPLOAD_TIME = millis(500);

    private UploadLimits() {}
  }

  /** Logins. Each costs a password hash, and takes seconds when a fleet starts. */
  public static final class LoginLimits {
    /** One password would have been hashed by now, so the member is asked whether it is alive. */
    public static final long FIRST_PROBE = millis(250);

    /** Between the probes for a login or a token, or a fleet would keep members from hashing. */
    public static final long PROBE_PAUSE = millis(2_000);

    /** A login leaves a member that is silent for this long. Each move doubles it. */
    public static final long SILENCE = millis(1_500);

    /**
     * The same while a fleet may be logging in, whose hashes can keep a member silent for seconds.
     */
    public static final long BUSY_SILENCE = millis(4_000);

    /** The age from which a login is overdue. One password hash takes much less. */
    public static final long OVERDUE_TIME = millis(500);

    /**
     * How long a quorum probe must be unanswered before a login fails over from an isolated member.
     * A member that is only busy with hashing can delay the probe for a short time too.
     */
    public static final long QUORUM_WAIT = millis(500);

    private LoginLimits() {}
  }

  /** Moves and copies of calls and streams. */
  public static final class MoveLimits {
    /** After so many, a wait outlasts the usual deadlines. */
    private static final int MAX_DOUBLINGS = 6;

    /**
     * The time between the two probes that overtake a lost write. It grows like {@link #lostWrite}.
     */
    public static final long LOST_WRITE_PAUSE = millis(150);

    /** The time that a stream gets to prepare its move. etcd's shutdown waits for it. */
    public static final long PLANNED_MOVE = millis(500);

    /** If gRPC does not end a cancelled call in this time, its event loop is gone or blocked. */
    public static final long EVICTION = millis(1_000);

    /**
     * A stream that has been of no use for this long is moved, even if its owner would rather stay.
     */
    public static final long HUNG_STREAM = millis(10_000);

    /** One move of streams in a minute is at once. Each further one doubles their wait. */
    public static final Budget.Terms STREAM_MOVES = new Budget.Terms(1, millis(60_000));

    /** Their wait stays below the time in which a move is earned. A disconnect ends it. */
    public static final int MAX_STREAM_DOUBLINGS = 9;

    /**
     * Every 25th read may be copied, so a cluster that is slow as a whole gets little more to do.
     */
    public static final Budget.Terms HEDGES = new Budget.Terms(20, 25);

    /** Retries at a member that has refused the call. Thousands of callers must not overload it. */
    public static final Budget.Terms RETRIES = new Budget.Terms(1_000, millis(5));

    private MoveLimits() {}

    /** Streams wait this long after so many moves beyond their budget: 0 ms, at most 51.1 s. */
    public static long streamPatience(int moves) {
      return (PROMPT << clamp(moves, 0, MAX_STREAM_DOUBLINGS)) - PROMPT;
    }
  }

  /** Balancers of requests, which may give a repeated request to the faulty member again. */
  public static final class BalancerLimits {
    /**
     * So many requests all reach one member of three once in 81 times. Further ones need more
     * reason.
     */
    public static final int UNLUCKY_REQUESTS = 4;

    /** Copies that help earn more than they cost. If all members are slow, the budget runs out. */
    public static final Budget.Terms COPIES = new Budget.Terms(20, millis(1_000), 200);

    /** Ten moves of streams are at once. Each further one doubles their wait. */
    public static final Budget.Terms STREAM_MOVES = new Budget.Terms(10, millis(20_000));

    /**
     * Probes that look for a faulty member: one in each tick for a second, and then five a second.
     */
    public static final Budget.Terms PROBES = new Budget.Terms(20, millis(200));

    /** Mostly answers earn these, so a balancer that answers nothing gets few further requests. */
    public static final Budget.Terms PROBE_REPEATS = new Budget.Terms(12, IDLE);

    /**
     * The backoff step between repeated probes while an L7 load balancer is only suspected. It
     * gives a busy member time to respond.
     */
    public static final long SUSPECTED_PROBE_BACKOFF = millis(200);

    private BalancerLimits() {}
  }

  /** The timeouts of probes. They free a stream, and decide no verdict. */
  public static final class ProbeLimits {
    /** For a probe that is repeated if it is still needed. */
    public static final long MIN_TIMEOUT = millis(1_000);

    /** Longer than etcd's own timeout of 7 s. */
    public static final long MAX_TIMEOUT = millis(8_000);

    /** A token is void once so many requests without it have overtaken those with it. */
    public static final int TOKEN_ROUNDS = 3;

    /** The time that the requests with the token get in each round, for a member that lags. */
    public static final long TOKEN_HEAD_START = millis(300);

    /**
     * The time between two checks for alarms in a client that makes calls. It limits how long reads
     * can reach a corrupt member, at a fifth of the cost of the watch heartbeat.
     */
    public static final long ALARM_INTERVAL = millis(5_000);

    /**
     * The largest response to a request that the client makes by itself. A real member list takes
     * about 200 bytes for each member, but a list of empty entries grows about fifty times when it
     * is parsed.
     */
    public static final int MAX_RESPONSE_BYTES = 128 * 1_024;

    /**
     * The time from which a failed probe counts as timed out instead of rejected. A member rejects
     * a request immediately, so a later error means that the probe was waiting for something.
     */
    public static final long MAX_REJECTION_TIME = millis(500);

    /**
     * How long a request with a token must be unanswered before the client checks the token. The
     * check costs several requests, so it is reserved for requests that are clearly overdue.
     */
    public static final long TOKEN_CHECK_DELAY = millis(500);

    private ProbeLimits() {}
  }

  /** The search for the members behind one address. Each try costs a healthy member a handshake. */
  public static final class SearchLimits {
    /**
     * The size of a cluster without a member list. So many endpoints are taken for one for each
     * member.
     */
    public static final int USUAL_VOTERS = 3;

    /** So many tries follow each other at once, because the next fault may come soon. */
    public static final int QUICK_TRIES = 5;

    /** The same for the leader. So many all miss one member of three once in 440 times. */
    public static final int EAGER_TRIES = 15;

    /** After so many, an endpoint that has shown only one member is taken for its own address. */
    public static final int MAX_TRIES = 9;

    /** A quick try that takes longer may have met a frozen member, and the next does not wait. */
    public static final long QUICK_PAUSE = millis(250);

    /**
     * All clients miss the same member at the same time, so later pauses double, up to {@link
     * #IDLE}.
     */
    public static final long FIRST_SLOW_PAUSE = millis(1_000);

    /** The longest pause while no member is sound. A balancer may soon take that one out. */
    public static final long MAX_STRANDED_PAUSE = millis(4_000);

    /** The bound for a balancer that closes connections as fast as they are found. */
    public static final Budget.Terms TRIES = new Budget.Terms(30, millis(2_000));

    private SearchLimits() {}
  }

  /** Slow members and late reads. */
  public static final class SlowLimits {
    /** The reads that are kept of each member. The second longest is about the 99th percentile. */
    public static final int KEPT_READS = 128;

    /** Among so many reads, one is likely to be small, and not to have queued. */
    public static final int READS_IN_A_ROW = 4;

    /** Fewer reads than this are not worth frequent probes. */
    public static final int FEW_READS = 20;

    /** The mean time between rounds of probes. Several fit into a stall of a throttled member. */
    public static final long ROUND = millis(25);

    /**
     * The rounds that it takes to change a verdict. They span two of Linux's throttling periods.
     */
    public static final int ROUNDS = 8;

    /** The same for a delay so small that a busy machine may cause it for a while. */
    public static final int MAX_ROUNDS = 32;

    /** After a comparison, reads start no other for this time. */
    public static final long REST = millis(300);

    /** A busy client checks a slow member this often. A shorter verdict was a false alarm. */
    public static final long RECHECK = millis(1_000);

    /** Long enough for a fleet on a saturated cluster to stop moving from member to member. */
    private static final long MAX_REST = millis(20_000);

    /** If even the quickest member takes longer, probes measure queues rather than distances. */
    public static final long QUEUED = millis(50);

    /** Any busy machine delays a request by up to this time now and then. */
    private static final long NOISE = millis(10);

    /** The extra hop from a follower to a leader in the same zone takes less. */
    private static final long HOP = millis(1);

    /**
     * The time after which a read is overdue if there are too few measurements, or if only outliers
     * suggest a longer time. It is far above the latency of a normal read.
     */
    private static final long FALLBACK_OVERDUE_TIME = millis(500);

    private SlowLimits() {}

    /**
     * The rest after a false alarm has overdrawn the budget. It grows with the probes, or those of
     * many clients would cause the next queue: 3 s, at most 20 s.
     */
    public static long overdrawnRest(int probes) {
      return clamp(probes * REST, 10 * REST, MAX_REST);
    }

    /**
     * A read is late after twice the 99th percentile of a member: 10 ms, at most 16 s. Reads that
     * have waited for an election raise that to 500 ms only, once a quick one follows.
     */
    public static long lateAfter(RecentCalls reads) {
      long most =
          max(
              FALLBACK_OVERDUE_TIME,
              2 * min(reads.latest(READS_IN_A_ROW, 0).getMin(), ProbeLimits.MAX_TIMEOUT));
      return reads.count() < READS_IN_A_ROW
          ? FALLBACK_OVERDUE_TIME
          : clamp(2 * reads.secondLongest(), NOISE, most);
    }

    /** A probe stalls if it is so far behind the steadiest member: 10 ms, at most 1.01 s. */
    public static long stallMargin(long longest) {
      return NOISE + min(longest, MAX_ESTIMATE);
    }

    /**
     * A member is distant if it is always so far behind the shortest time: 1 ms, at most 501 ms.
     */
    public static long distantMargin(long shortest) {
      return HOP + min(shortest, MAX_ESTIMATE) / 2;
    }

    /** It is near again within less, so that its verdict does not flap: 0.75 ms, at most 251 ms. */
    public static long nearMargin(long shortest) {
      return (3 * HOP + min(shortest, MAX_ESTIMATE)) / 4;
    }
  }
}
