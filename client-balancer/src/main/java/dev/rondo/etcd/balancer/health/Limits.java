package dev.rondo.etcd.balancer.health;

import static java.lang.Math.max;
import static java.lang.Math.min;

/**
 * The thresholds and budgets that decide when the client probes a member, considers it faulty, and
 * fails calls and streams over to another member. {@code Judge} and its rules in the package {@code
 * health} apply most of them. All times are in nanoseconds.
 *
 * <p>The constants are fixed. The instance methods return thresholds that grow with the four
 * measurements in this record, so that a distant or busy cluster is not mistaken for a faulty one.
 * {@code Judge} creates one instance for each member at each {@linkplain #TICK tick}. In the
 * comments below, "normally" refers to the default {@link LivenessSettings} and a fast cluster, and
 * "at most" to the default settings and the largest possible measurements. Each measurement is
 * capped at {@link #MAX_ESTIMATE}, so it can delay a verdict but never prevent one.
 *
 * <p>The comments use these terms:
 *
 * <ul>
 *   <li>A <em>verdict</em> is the client's current assessment of a member, such as {@code HEALTHY},
 *       {@code SILENT} (not responding) or {@code BEHIND} (lagging).
 *   <li>A <em>status probe</em> is a small request that checks whether a member responds at all.
 *   <li>A <em>quorum probe</em> is a linearizable read that checks whether a member is up to date
 *       and in contact with a quorum. The <em>watch heartbeat</em> is a periodic quorum probe to
 *       the member that serves the client's watches.
 *   <li>A <em>hedged read</em> is an extra copy of an overdue read. The first response wins.
 *   <li>To <em>disconnect</em> is to abandon a connection: the client routes no more calls to it,
 *       cancels its streams and retryable calls, and starts to reconnect. The TCP connection stays
 *       open while calls that are impossible or costly to retry, such as plain writes, still wait
 *       on it.
 * </ul>
 *
 * @param settings the liveness settings that the application has configured
 * @param roundTrip the round-trip time to assume for this member. With only one member connected,
 *     this is its shortest response time so far. With more, it is the longest of three times: that
 *     shortest response time, the current response time of the fastest member, and the time for
 *     which the members may still be busy hashing passwords after a slow login
 * @param quorumTime how long the fastest member currently takes to answer a quorum probe
 * @param readTime the average duration of recent calls that are safe to retry, which are reads and
 *     retryable writes
 * @param writeTime the average duration of recent writes
 */
public record Limits(
    LivenessSettings settings, long roundTrip, long quorumTime, long readTime, long writeTime) {
  /**
   * The interval at which {@code Judge} evaluates all members, called a tick. Each step of a
   * failover therefore takes a whole number of ticks.
   */
  public static final long TICK = millis(50);

  /**
   * The cap on each measured time that extends a threshold. A response that takes longer indicates
   * a stall, because neither distance nor normal work explains it.
   */
  public static final long MAX_ESTIMATE = millis(1_000);

  /**
   * The time within which a healthy, nearby member answers a probe. Neither {@link #probeWait} nor
   * {@link #lateBehindL7} is ever shorter, and some backoffs start with this time.
   *
   * <p>A response that has been arriving for this long counts as large. The answer to a probe can
   * be queued behind such a response, and would then be overdue although the member is healthy.
   */
  public static final long PROMPT = millis(100);

  /**
   * The status probe response time at or above which a member counts as busy. A member that takes
   * this long has a queue of requests, or is on another continent. The client is slower to fail a
   * login over while members are busy, because they may be hashing passwords.
   */
  public static final long BUSY_RESPONSE_TIME = millis(200);

  /**
   * The longest grace period for streams after a stall of all members. When the first member has
   * recovered, the others need a chance to recover too, so streams do not fail over during this
   * period. A busy member takes about this long to respond.
   */
  public static final long MAX_CATCH_UP_GRACE = millis(200);

  /**
   * The interval at which the other members are probed again while one member's status probe may be
   * queued behind this client's own requests. If a new leader has been elected, their responses
   * reveal it, and the silent member loses the extra time that it got for receiving {@linkplain
   * UploadLimits large requests}. The interval gives a busy member time to respond, and must be a
   * multiple of {@link #TICK}.
   */
  public static final long COMPARISON_INTERVAL = millis(200);

  /**
   * How long a single response must have been arriving before the network counts as saturated.
   * Missing responses are then not held against a member, because they may be queued behind that
   * transfer. A shorter transfer delays other responses no more than a busy member does.
   */
  public static final long SATURATING_TRANSFER_TIME = millis(200);

  /**
   * The lower bound of {@link #stuckMessage}: how long a partly received message must go without
   * new data before it counts as stuck. A busy member explains any shorter gap.
   */
  private static final long MIN_MESSAGE_GAP = millis(200);

  /**
   * The most to which slow reads or slow quorum probes can raise {@link #lateProbe} and {@link
   * #lateRead}. However slow reads have been, a read that has waited this long is worth a probe. A
   * long round-trip time can still raise both thresholds further.
   */
  private static final long MAX_OVERDUE_READ_TIME = millis(500);

  /**
   * The lower bound of {@link #lateCall}, the threshold for retryable calls other than linearizable
   * reads. These calls fail over from a lagging member only after {@link #stuckCall}, which is at
   * least 1 s, so an earlier probe would not help them.
   */
  private static final long MIN_OVERDUE_CALL_TIME = millis(500);

  /**
   * Behind an L7 load balancer, how long the client waits after a watch stream has caught up before
   * it checks that stream's revision again. On a busy cluster almost every check needs a watch
   * progress request, so this delay limits a healthy stream to about two such requests per second.
   */
  public static final long PROGRESS_REQUEST_INTERVAL = millis(500);

  /**
   * etcd's default election timeout. {@link #stuckCall} is never shorter. A new leader gets this
   * long to commit a pending write before the client gives that write up.
   *
   * <p>When the leader changes, etcd extends every lease by at least this time. {@code
   * Confirmations.renewalCountsFrom} relies on that.
   */
  public static final long ELECTION_TIMEOUT = millis(1_000);

  /**
   * How long a watch heartbeat may be unanswered before the member gets the verdict {@code STALE}
   * and its watches are marked as stale. An etcd election is usually shorter, so it does not make
   * watches stale.
   */
  public static final long STALE_AFTER = millis(2_000);

  /**
   * How long a watch stream must have received no events before the client assumes that none are
   * still on their way. The value exceeds the 131 ms that one HTTP/2 frame takes at 1 Mbit/s.
   */
  public static final long QUIET_STREAM = millis(200);

  /**
   * The delay at which watch events indicate a backlog. If events arrive this long after the client
   * has learned that their revision exists, etcd is behind with delivering events on that stream.
   */
  public static final long BACKLOG = millis(1_000);

  /**
   * How long a watch stream must receive no delayed events before its backlog counts as cleared.
   * etcd serves lagging watches only every 100 ms, so a short gap does not mean that they have
   * caught up. The client also waits this long for events that may be queued behind other
   * responses.
   */
  public static final long BACKLOG_PAUSE = millis(500);

  /**
   * The longest normal gap between two confirmations that a member is up to date. After a longer
   * gap, the client assumes that the member or the network has stalled. Watch events from that
   * period may still be on their way. The default watch heartbeat, at about 1 s, never leaves such
   * a gap.
   */
  public static final long STALL = millis(1_500);

  /**
   * The lower bound of {@link #fallbackDisconnect}: how long a status probe may be unanswered if
   * there is no clear evidence that the member is frozen. It is long because, while no other member
   * responds, the client's own machine may be partitioned or overloaded. Some probes also use it as
   * their timeout.
   */
  public static final long FALLBACK_TIMEOUT = millis(3_000);

  /**
   * The time within which TCP retransmits a lost packet three times on a local network. Linux first
   * retransmits after about 200 ms and then doubles the interval, so the third retransmission comes
   * after 1.4 s, or after 1.6 s if it was preceded by a tail loss probe.
   */
  private static final long THREE_RETRANSMISSIONS = millis(1_600);

  /**
   * The most that TCP's backoff after a network outage adds to {@link #retransmissions}. It covers
   * the next retransmission after an outage of up to 25 s, which outlasts the usual call deadlines.
   */
  public static final long MAX_TCP_BACKOFF = millis(15_000);

  /**
   * How long an observation about a member remains valid: a probe's response time, a report that
   * the member has no leader, or a fault seen behind an L7 load balancer. Older observations say
   * nothing about the member's current state.
   */
  public static final long MAX_EVIDENCE_AGE = millis(3_000);

  /**
   * The extra time that writes to a silent member get before the client gives them up. It starts
   * when another member confirms a quorum. The silent member may be a leader that has just resumed
   * after a process pause. Such a leader may confirm the quorum for a follower first, and answer
   * this client up to this much later.
   */
  public static final long HEAD_START = millis(250);

  /**
   * The longest time for which new writes wait for a new leader after the current leader has begun
   * to shut down. The leader drops the writes that followers forward to it while it transfers the
   * leadership. That transfer normally ends within 100 ms, but other clients can delay it by
   * seconds, and the cluster works normally until then. In that case the whole wait is wasted, so
   * it is only slightly longer than a normal transfer.
   */
  public static final long HANDOVER = millis(150);

  /**
   * How long a quorum probe must be unanswered before the client also checks whether the member is
   * silent, even though no call is waiting there. That check can end in a disconnect, which closes
   * the member's streams. With a shorter time, a brief stall would be enough to close them.
   */
  public static final long SILENT_QUORUM_PROBE = millis(800);

  /**
   * The longest wait before the client repeats an action while a problem lasts.
   *
   * <ul>
   *   <li>At exactly this interval, it repeats the advice to a stream to fail over. Behind an L7
   *       load balancer, it also sends status probes at this interval while a login is overdue.
   *   <li>At this interval or sooner, it resends a failed watch heartbeat, probes a lagging member,
   *       and, behind an L7 load balancer, sends a progress request on a lagging watch stream.
   * </ul>
   */
  public static final long REPEAT = millis(1_000);

  /**
   * The interval at which idle connections are probed. NATs and firewalls drop a connection that
   * has been idle for a few minutes. It is also the longest interval for other background work,
   * such as searching for missing members and checking a slow member again.
   */
  public static final long IDLE = millis(60_000);

  /**
   * The number of recent calls over which durations are averaged or compared. It is large enough
   * that the few calls which wait for one election do not dominate the result.
   */
  public static final int AVERAGED_CALLS = 64;

  /**
   * The minimum size of a socket read that counts as a sign of life by itself. The TCP packets of a
   * large response are bigger than this. An HTTP/2 ping or a health check response is smaller, and
   * must not count, because a proxy or a member with a hung disk still sends those.
   */
  public static final int FULL_PACKET_BYTES = 512;

  /**
   * The number of response bytes in one tick at which the network counts as busy, so that watch
   * events may be queued behind those responses. A link of 1 Mbit/s carries 6,250 bytes per tick.
   */
  public static final int BURST_BYTES = 4_096;

  /** Caps each measurement at {@link #MAX_ESTIMATE}. */
  public Limits {
    roundTrip = min(roundTrip, MAX_ESTIMATE);
    quorumTime = min(quorumTime, MAX_ESTIMATE);
    readTime = min(readTime, MAX_ESTIMATE);
    writeTime = min(writeTime, MAX_ESTIMATE);
  }

  public Limits with(long roundTrip, long quorumTime) {
    return new Limits(settings, roundTrip, quorumTime, readTime, writeTime);
  }

  /**
   * Returns how long a member may send no data, while the client is waiting for a response, before
   * the client sends it a status probe. This is the configured quiet threshold, or two round trips
   * if that is longer: normally 100 ms, at most 2 s.
   */
  public long quiet() {
    return atLeast(settings.quietThreshold().toNanos(), 2);
  }

  /**
   * Returns how long a probe may be unanswered before the member gets a verdict: {@code SILENT} for
   * a status probe, provided that another member has responded, or {@code NO_QUORUM} for the quorum
   * probe that follows an overdue write or login. It is at least three round trips: normally 100
   * ms, at most 3 s.
   */
  public long probeWait() {
    return atLeast(PROMPT, 3);
  }

  /**
   * Returns the configured probe timeout (see {@link LivenessSettings#DEFAULT}): normally 500 ms.
   * It does not grow with any measurement, and has two uses. First, {@link #disconnect} is never
   * shorter. Second, the client gives up the calls that cannot be retried once their member has
   * been silent for this long while other members respond.
   *
   * <p>An answered gRPC health check postpones both steps: the count restarts, with one extra probe
   * timeout. The client repeats the health check before that time is up, so a member that keeps
   * answering is disconnected only after {@link #fallbackDisconnect}.
   */
  public long probeTimeout() {
    return wholeTicks(settings.probeTimeout().toNanos());
  }

  /**
   * Returns how long a status probe may be unanswered before the client disconnects, if other
   * members respond and this member answers no gRPC health check. This is {@link #probeTimeout}, or
   * two round trips if that is longer: normally 500 ms, at most 2 s.
   *
   * <p>With the default settings and a round-trip time above about 170 ms, this is shorter than
   * {@link #probeWait}. The client can then disconnect before the member gets the verdict {@code
   * SILENT}.
   */
  public long disconnect() {
    return atLeast(probeTimeout(), 2);
  }

  /**
   * Returns how long a status probe may be unanswered before the client disconnects in any case,
   * even if no other member responds or the member still answers gRPC health checks. It is {@link
   * #FALLBACK_TIMEOUT}, or the configured probe timeout if that is longer: normally 3 s. If
   * {@linkplain UploadLimits large requests} were sent ahead of the probe, the caller adds their
   * allowance. Nothing else extends this time.
   */
  public long fallbackDisconnect() {
    return max(probeTimeout(), FALLBACK_TIMEOUT);
  }

  /**
   * Returns how long a status probe must be unanswered before the client gives up the calls that it
   * cannot retry, unless a new leader has been elected. Until then, lost packets can explain the
   * silence, and a TCP retransmission may still deliver the calls. TCP adds the round-trip time to
   * its retransmission timeout, so the time grows by eight round trips: normally 1.6 s, at most 9.6
   * s.
   */
  public long retransmissions() {
    return THREE_RETRANSMISSIONS + wholeTicks(8 * roundTrip);
  }

  /**
   * Returns how long a quorum probe may be unanswered before it is overdue, which makes the client
   * compare the member with the others. It starts as the configured quiet threshold, or twice
   * {@code quorumTime} if that is longer, and is capped at half a second. If two round trips take
   * longer than that, they apply instead: normally 100 ms, at most 2 s.
   */
  public long lateProbe() {
    return atLeast(
        clamp(2 * quorumTime, settings.quietThreshold().toNanos(), MAX_OVERDUE_READ_TIME), 2);
  }

  /**
   * Returns how long a linearizable read may be unanswered before the client sends its member a
   * quorum probe. An application whose reads are all large should not cause a probe for each read,
   * so the client waits twice the average read duration, up to half a second. If {@link #lateProbe}
   * is longer, that threshold applies instead: normally 100 ms, at most 2 s.
   */
  public long lateRead() {
    return max(lateProbe(), min(wholeTicks(2 * readTime), MAX_OVERDUE_READ_TIME));
  }

  /**
   * Returns how long any other retryable call, such as a serializable read, may be unanswered
   * before the client sends its member a quorum probe: normally 500 ms, at most 2 s. These calls
   * fail over from a lagging member only after {@link #stuckCall}, so the probe is less urgent than
   * for a linearizable read.
   */
  public long lateCall() {
    return max(lateProbe(), MIN_OVERDUE_CALL_TIME);
  }

  /**
   * Returns the age at which an unanswered request becomes evidence of a saturated network link
   * (see {@link UploadLimits#SATURATING_UPLOAD_TIME}). It is at least three round trips: normally
   * 200 ms, at most 3 s.
   */
  public long lateUpload() {
    return atLeast(UploadLimits.MIN_OVERDUE_TIME, 3);
  }

  /**
   * Returns how long a write may be unanswered, with no other proof of a quorum from its member,
   * before the client sends that member a quorum probe. It is at least 2.5 times the average write
   * duration, and at least three round trips: normally 250 ms, at most 3 s.
   *
   * <p>On a busy cluster, {@code roundTrip} mostly measures the wait in a member's queue. A write
   * has that wait three times: at the leader, at a follower, and at the leader again.
   */
  public long overdueWrite() {
    return atLeast(farAboveAverage(writeTime) / 4, 3);
  }

  /**
   * Returns how long a retryable call of any kind waits at a lagging or silent member before it
   * counts as stuck and fails over. It is at least ten times the average call duration: normally 1
   * s, at most 10 s.
   *
   * <p>A call's first failover often comes sooner: any retryable call fails over from a {@code
   * SILENT} member immediately, and a linearizable read also from a lagging member. Later failovers
   * of the same call always wait for this time.
   *
   * <p>The time doubles with each failover of the same call, up to a factor of 64. Otherwise the
   * call would never finish while the members stall one after another.
   *
   * @param failovers how often the call has already failed over
   */
  public long stuckCall(int failovers) {
    return doubled(farAboveAverage(readTime), failovers);
  }

  /**
   * Returns how long a write may be unanswered before the client uses quorum probes to find out
   * whether the write was lost on its way to the leader. The time is at least 2.5 times the average
   * duration of retryable calls. Without a backoff, the result is normally 250 ms, at most 2.5 s.
   *
   * @param level the backoff level, or 0 for no backoff. It rises with each lost attempt of the
   *     same call, and starts at 1 for a write that is costly to give up. Each level quadruples the
   *     time, up to a factor of 64, because the cluster may only be slow
   */
  public long lostWrite(int level) {
    return doubled(wholeTicks(farAboveAverage(readTime) / 4), 2 * level);
  }

  /**
   * Returns how long a small request, such as a probe, may be unanswered behind an L7 load balancer
   * before the client suspects that it was routed to a faulty member. It is at least twice the
   * duration of a quorum probe, and at least two round trips: normally 100 ms, at most 2 s.
   */
  public long lateBehindL7() {
    return atLeast(max(PROMPT, 2 * quorumTime), 2);
  }

  /**
   * Returns the base time after which a call is sent again behind an L7 load balancer. It is {@link
   * #lateBehindL7} plus the average call duration: normally 100 ms, at most 3 s.
   *
   * <p>A single-key read is hedged after this time. Any other call is sent again after twice this
   * time, and only if probes have shown that a member is faulty.
   *
   * @param isWrite whether to use {@code writeTime} instead of {@code readTime} as the average
   */
  public long repeatBehindL7(boolean isWrite) {
    return lateBehindL7() + wholeTicks(isWrite ? writeTime : readTime);
  }

  /**
   * Applies a backoff to the time after which a call is sent again behind an L7 load balancer. The
   * first few repetitions may have reached the faulty member by chance, and get no backoff. A call
   * that needs more than {@link L7Limits#UNLUCKY_REQUESTS} repetitions is probably slow on every
   * member. The time then doubles after every two further repetitions, up to a factor of 64.
   */
  public static long backedOff(long time, int repetitions) {
    return doubled(time, (repetitions - L7Limits.UNLUCKY_REQUESTS) / 2);
  }

  /**
   * Returns how long a partly received message may go without new data before it counts as stuck.
   * It grows by twice {@code arrivedFor}, and is at least 200 ms, at most 1 s. While a large
   * message is arriving, the client assumes that overdue responses are queued behind it. Once the
   * message is stuck, those responses count against the member again.
   *
   * @param arrivedFor how long the message had been arriving before the data stopped
   */
  public static long stuckMessage(long arrivedFor) {
    return min(MIN_MESSAGE_GAP + 2 * arrivedFor, MAX_ESTIMATE);
  }

  /**
   * Returns a time that a normal call should not reach even during an election: ten times the
   * average, and at least one election timeout.
   */
  private static long farAboveAverage(long average) {
    return max(ELECTION_TIMEOUT, wholeTicks(10 * average));
  }

  /**
   * Returns {@code limit} rounded down to whole ticks, or the duration of the given number of round
   * trips rounded up to whole ticks, whichever is longer.
   */
  private long atLeast(long limit, int roundTrips) {
    return wholeTicks(max(limit, roundTrips * roundTrip + TICK - 1));
  }

  /** Rounds a time down to a multiple of {@link #TICK}. */
  public static long wholeTicks(long time) {
    return time / TICK * TICK;
  }

  /** Doubles {@code time} the given number of times, up to a factor of 64. */
  public static long doubled(long time, int times) {
    return time << clamp(times, 0, FailoverLimits.MAX_DOUBLINGS);
  }

  /**
   * Restricts a value to the range from {@code least} to {@code most}. Returns {@code most} if
   * {@code least} is greater than {@code most}.
   */
  public static long clamp(long value, long least, long most) {
    return min(max(value, least), most);
  }

  private static long millis(double millis) {
    return (long) (millis * 1_000_000);
  }

  /**
   * Limits for uploads, which are large requests on their way to a member. A member sends nothing
   * while it receives an upload, so it looks frozen. The client therefore adds the estimated
   * transfer time, called the allowance, to the thresholds in {@link Limits}.
   */
  public static final class UploadLimits {
    /**
     * The largest request that gets no allowance. This is the size of one HTTP/2 frame. Requests
     * this small arrive one by one, so the member keeps responding in between.
     */
    public static final int MAX_SMALL_BYTES = 16_384;

    /**
     * The transfer time per byte at the slowest bandwidth that the client allows for, 1 Mbit/s. The
     * client assumes this bandwidth until it has measured a higher one.
     */
    public static final long SLOWEST_TIME_PER_BYTE = millis(0.008);

    /**
     * The measured bandwidth applies only to requests of up to this many times the size of the
     * largest answered upload. A traffic shaper lets short bursts pass at full speed, so a
     * measurement says nothing about a much larger request.
     */
    public static final int SIMILAR_SIZE = 4;

    /**
     * The factor by which the allowance exceeds the estimated transfer time, because other traffic
     * shares the network.
     */
    public static final int MARGIN = 3;

    /**
     * The maximum allowance that a call or a probe gets for all uploads ahead of it, so that
     * uploads can delay a verdict but never prevent one.
     */
    public static final long MAX_ALLOWANCE = millis(60_000);

    /**
     * The time constant of the moving average of the bandwidth. A measurement has lost most of its
     * weight once later uploads have taken this long in total.
     */
    public static final long MEMORY = millis(1_000);

    /**
     * The lower bound of {@link #lateUpload}. A busy member explains any shorter wait, so it is no
     * sign of a saturated link.
     */
    private static final long MIN_OVERDUE_TIME = millis(200);

    /**
     * The link counts as saturated if the client's overdue requests together would take longer than
     * this to send at 1 Mbit/s, which means more than 62.5 kB. Such a queue can delay a probe
     * beyond the default probe timeout, so the client then disconnects a silent member only after
     * {@link #fallbackDisconnect}.
     */
    public static final long SATURATING_UPLOAD_TIME = millis(500);

    private UploadLimits() {}
  }

  /**
   * Limits for logins (authentication requests). Each login costs etcd a slow password hash, and
   * can take seconds when a fleet of clients starts, so logins get more time than other calls.
   */
  public static final class LoginLimits {
    /**
     * How long a login may be unanswered before the client starts to check whether the member is
     * alive. A member can hash one password within this time.
     */
    public static final long FIRST_PROBE = millis(250);

    /**
     * The minimum time between two probes for the same waiting login, and between two checks of a
     * token. More frequent probes from a whole fleet would slow down the members' password hashing.
     */
    public static final long PROBE_PAUSE = millis(2_000);

    /**
     * How long a member must be silent before a login that is waiting there fails over. It is
     * longer than for other calls because a retry costs another password hash, and it doubles with
     * each failover of the same login.
     */
    public static final long SILENCE = millis(1_500);

    /**
     * Replaces {@link #SILENCE} while there are signs that a fleet is logging in. Hashing that many
     * passwords can keep a healthy member silent for seconds.
     */
    public static final long BUSY_SILENCE = millis(4_000);

    /**
     * How long a login may be unanswered before it counts as overdue. One password hash takes much
     * less time. Behind an L7 load balancer, an overdue login makes the client send status probes
     * to detect an election.
     *
     * <p>A younger login keeps the {@linkplain #TICK ticks} running, like any other call. An
     * overdue login may wait for seconds, so the ticks may be suspended until its next probe is
     * due.
     */
    public static final long OVERDUE_TIME = millis(500);

    /**
     * How long a quorum probe must be unanswered before a login fails over from an {@code ISOLATED}
     * member. A healthy member that is busy hashing passwords can also delay the probe briefly.
     */
    public static final long QUORUM_WAIT = millis(500);

    private LoginLimits() {}
  }

  /**
   * Limits for failing calls and streams over to another member , and for hedged reads and retries.
   */
  public static final class FailoverLimits {
    /**
     * The maximum number of times that {@link #doubled} doubles a wait. After six doublings, a wait
     * exceeds the usual call deadlines anyway.
     */
    private static final int MAX_DOUBLINGS = 6;

    /**
     * The delay between the two quorum probes that must both be answered before an unanswered write
     * counts as lost. It gives a write that is merely delayed the time to complete, and grows with
     * the backoff level in the same way as {@link #lostWrite}.
     */
    public static final long LOST_WRITE_PROBE_DELAY = millis(150);

    /**
     * How long the owner of a stream may prepare for a planned failover, for example when the
     * member shuts down, before the client cancels the stream. It is short because etcd's shutdown
     * waits for open streams.
     */
    public static final long PLANNED_FAILOVER = millis(500);

    /**
     * How long gRPC gets to close an attempt that the client has cancelled. If it takes longer, its
     * event loop is blocked or has terminated, and the client fails the attempt without gRPC.
     */
    public static final long EVICTION = millis(1_000);

    /**
     * How long a stream may be stuck at a faulty member, counted from the first sign of the fault,
     * before it has to fail over. Until then the client only advises a failover, and the owner of
     * the stream may choose to stay, for example because a watch is catching up. From then on, only
     * {@linkplain #STRANDED_WATCH stranded watches} may stay. A longer {@link #streamBackoff} can
     * postpone both the advice and the forced failover.
     */
    public static final long HUNG_STREAM = millis(10_000);

    /**
     * How long a stranded watch stays at a faulty member, which may still recover. A watch is
     * stranded if etcd has compacted the revision from which it would resume, so that a failover
     * would end it. The time is long enough to defragment a large store on a slow disk.
     */
    public static final long STRANDED_WATCH = millis(300_000);

    /**
     * Replaces {@link #STRANDED_WATCH} at a member that does not even answer gRPC health checks,
     * while other members respond. The member or its TCP connection is then probably gone. The time
     * covers a network fault of 10 s and the wait for the next TCP retransmission.
     */
    public static final long STRANDED_WATCH_IN_SILENCE = millis(30_000);

    /**
     * The budget for stream failovers. One failover per minute happens immediately. Further
     * failovers are delayed by {@link #streamBackoff}, so that streams do not keep moving from
     * member to member.
     */
    public static final Budget.Terms STREAM_FAILOVERS = new Budget.Terms(1, millis(60_000));

    /**
     * The maximum number of doublings in {@link #streamBackoff}. It keeps the longest backoff, 51.1
     * s, below the minute in which the budget regains one failover. A disconnect ends the backoff
     * early.
     */
    public static final int MAX_STREAM_DOUBLINGS = 9;

    /**
     * The budget for hedged reads. Its clock counts completed reads, so one read in 25 may be
     * hedged, in bursts of up to 20. This adds little load to a cluster that is slow as a whole.
     *
     * <p>The probes of a {@linkplain SlowLimits latency comparison} are charged to this budget too
     * if they were a false alarm. That is the case if slow reads started the comparison and it
     * found no slow member, or if the slow member recovered within {@link SlowLimits#RECHECK}.
     */
    public static final Budget.Terms HEDGES = new Budget.Terms(20, 25);

    /**
     * The budget for retries at an endpoint that the call has already tried: a burst of 1,000, and
     * then 200 per second. It keeps thousands of callers from overloading a member that rejects
     * their calls.
     */
    public static final Budget.Terms RETRIES = new Budget.Terms(1_000, millis(5));

    private FailoverLimits() {}

    /**
     * Returns how long a stream waits at a faulty member before it fails over. Beyond the budget,
     * this backoff is 100 ms, 300 ms, 700 ms and so on. It is normally 0 ms, at most 51.1 s.
     *
     * @param failovers the number of failovers beyond the budget, including this one
     */
    public static long streamBackoff(int failovers) {
      return (PROMPT << clamp(failovers, 0, MAX_STREAM_DOUBLINGS)) - PROMPT;
    }
  }

  /**
   * Limits for connections to an L7 (gRPC) load balancer, which chooses a member for each request.
   * The client cannot avoid a faulty member there. It can only send a request again, and the load
   * balancer may choose the faulty member again.
   */
  public static final class L7Limits {
    /**
     * The number of failed requests in a row that chance can explain. With three members, four
     * requests all reach the same faulty member only once in 81 times. Beyond this number, calls
     * are repeated with a backoff.
     *
     * <p>A probe is repeated if it is rejected or unanswered. The client stops after four
     * rejections, or after eight requests in total.
     */
    public static final int UNLUCKY_REQUESTS = 4;

    /**
     * The budget for hedged reads behind an L7 load balancer: a burst of 20, and then one per
     * second. A hedged read that helps earns more tokens than it costs, up to a balance of 200. If
     * all members are slow, hedging does not help, and the budget runs out.
     */
    public static final Budget.Terms HEDGES = new Budget.Terms(20, millis(1_000), 200);

    /**
     * The budget for reopening stuck streams behind an L7 load balancer: a burst of ten, and then
     * one every 20 s. Beyond the budget, {@link FailoverLimits#streamBackoff} applies. The burst is
     * large because a new stream may reach the faulty member again.
     */
    public static final Budget.Terms STREAM_FAILOVERS = new Budget.Terms(10, millis(20_000));

    /**
     * The budget for the quorum probes that look for a faulty member while a request is overdue. It
     * allows one probe per tick for about a second, and then five per second.
     */
    public static final Budget.Terms PROBES = new Budget.Terms(20, millis(200));

    /**
     * The budget for the third and later copies of a probe. Responses refill it, and time alone
     * adds only one token per minute, so a load balancer that answers nothing gets few extra
     * requests. The second copy is free, so that a probe can still reach a healthy member and
     * refill an empty budget.
     */
    public static final Budget.Terms PROBE_REPEATS = new Budget.Terms(12, IDLE);

    /**
     * The delay before an unanswered probe is sent again, while the client does not know yet
     * whether the connection leads to an L7 load balancer. The delay grows by this amount with each
     * repetition. It gives a busy member time to respond.
     */
    public static final long SUSPECTED_PROBE_BACKOFF = millis(200);

    private L7Limits() {}
  }

  /**
   * Limits for the requests that the client sends on its own initiative. Their timeouts only serve
   * to free the request's HTTP/2 stream. Verdicts depend on the thresholds in {@link Limits}, not
   * on these timeouts.
   */
  public static final class ProbeLimits {
    /**
     * The timeout of latency probes, and the shortest timeout of quorum probes. It can be short
     * because the client sends these probes again if it still needs the answer.
     */
    public static final long MIN_TIMEOUT = millis(1_000);

    /**
     * The longest timeout of quorum probes, and the timeout of requests such as the one for the
     * member list. It is just above etcd's own request timeout of 7 s.
     */
    public static final long MAX_TIMEOUT = millis(8_000);

    /**
     * The number of rounds in a token check. If an authentication token was issued before etcd was
     * restored from a backup, etcd never answers requests that carry it. In each round, the client
     * sends one request with the token and one without. It discards the token if, in all rounds,
     * only the request without the token is answered.
     */
    public static final int TOKEN_ROUNDS = 3;

    /**
     * In each round of a token check, how long the client waits for the request with the token
     * before it sends the request without the token. A lagging member needs this time to learn
     * about a valid token.
     */
    public static final long TOKEN_HEAD_START = millis(300);

    /**
     * The interval at which a client that makes calls polls for etcd alarms. It limits how long
     * reads can still reach a corrupt member, and costs one fifth as many requests as the watch
     * heartbeat.
     */
    public static final long ALARM_INTERVAL = millis(5_000);

    /**
     * Replaces {@link #ALARM_INTERVAL} in a client that makes no calls. Such a client reads no new
     * data during an alarm, because etcd then rejects all writes. The interval is longer than
     * {@link #IDLE}, so that the probes of idle connections usually make the poll unnecessary.
     */
    public static final long IDLE_ALARM_INTERVAL = IDLE + ALARM_INTERVAL;

    /**
     * The interval at which the client checks whether it has regained the permission to read a
     * member's status. It is long because etcd logs each request that it rejects.
     */
    public static final long DENIED_STATUS_INTERVAL = millis(30_000);

    /**
     * The distance between two wall-clock times at which clients send their watch heartbeats. Fewer
     * slots would save etcd more work, but make the bursts larger.
     */
    public static final long HEARTBEAT_SLOT = millis(100);

    /** The fewest slots per heartbeat interval. A short interval gets slots that are closer. */
    public static final int MIN_HEARTBEAT_SLOTS = 10;

    /** The average time after which a client whose heartbeat was postponed returns to its slot. */
    public static final long RETURN_TO_SLOT = millis(10_000);

    /** The wall clock's imprecision that does not make a heartbeat miss its slot. */
    public static final long CLOCK_TOLERANCE = millis(5);

    /** The interval at which a learner is probed, to detect its promotion to a voting member. */
    public static final long LEARNER_INTERVAL = millis(1_000);

    /**
     * The maximum size of a response to a request that the client sends on its own initiative. A
     * real member list takes about 200 bytes per member. The limit protects the heap from a list of
     * empty entries, which grows about fiftyfold when it is parsed.
     */
    public static final int MAX_RESPONSE_BYTES = 128 * 1_024;

    /**
     * If a probe fails after this time or later, it counts as timed out instead of rejected, unless
     * the error reports a missing or changed leader. A member rejects a request immediately, so a
     * later error means that the probe was waiting for something.
     */
    public static final long MAX_REJECTION_TIME = millis(500);

    /**
     * How long a request with a token must be unanswered before the client checks whether the token
     * is the cause (see {@link #TOKEN_ROUNDS}). The check costs several requests, so it is reserved
     * for requests that are clearly overdue.
     */
    public static final long TOKEN_CHECK_DELAY = millis(500);

    /**
     * The number of consecutive proxy errors on status probes after which the client regards the
     * member behind the proxy as gone. An overloaded proxy also rejects some requests, but seldom
     * this many in a row.
     */
    public static final int MAX_PROXY_ERRORS = 4;

    private ProbeLimits() {}
  }

  /** Limits for the probes with which the client looks for the leader. */
  public static final class LeaderLimits {
    /** The probe interval while no call needs the leader. */
    public static final long RELAXED_INTERVAL = millis(1_000);

    /** How long the other members usually need at most to replace a leader that has crashed. */
    public static final long ELECTION = millis(2_000);

    private LeaderLimits() {}

    /**
     * Returns the probe interval while calls need the leader. It is one tick during a normal
     * election, and later grows to a fiftieth of the time waited, up to half a second.
     *
     * @param jitter from 0 to 1; shortens a grown interval by up to a quarter
     */
    public static long urgentInterval(long waited, double jitter) {
      return max(TICK, (long) (min(waited / 50, millis(500)) * (1 - jitter / 4)));
    }
  }

  /**
   * Limits for connecting to an endpoint and for looking up its host. A <em>try</em> opens one TCP
   * connection to one address, and a {@code ConnectionRace} runs overlapping tries until one wins.
   */
  public static final class ConnectLimits {
    /**
     * The default timeout of a try. It is enough for the handshakes with a member on another
     * continent, even if a packet is lost. If the application has set a longer timeout, spare tries
     * start at this interval, so that the long timeout does not delay a recovery.
     */
    public static final long DEFAULT_TIMEOUT = millis(3_000);

    /** The factor by which the timeout may grow while a server is slow to identify itself. */
    public static final int MAX_TIMEOUT_GROWTH = 4;

    /** The delay before the host's next address is tried in parallel, as in RFC 8305. */
    public static final long NEXT_ADDRESS_DELAY = millis(250);

    /**
     * How long a try may get no response from the server before the client may repeat the address,
     * which a load balancer could route to another member. A healthy member responds much sooner.
     * Must be a multiple of {@link #TICK}.
     */
    public static final long HANG_TIME = millis(500);

    /**
     * The delay between the repeats of an address. It is longer than {@link #NEXT_ADDRESS_DELAY},
     * because the server at that address may merely be busy.
     */
    public static final long REPEAT_DELAY = millis(350);

    /**
     * The most tries of one race at an unresponsive address, not counting spare tries. All six
     * start within 2 s. If a load balancer chooses randomly among three members and one is frozen,
     * the chance that all six tries reach the frozen member is 1 in 729.
     */
    public static final int MAX_TRIES_PER_ADDRESS = 6;

    /**
     * The number of spare tries, in each outage, that are meant to get past a frozen member. The
     * members may all be overloaded instead, and each further try of a fleet prolongs the overload.
     */
    public static final int QUICK_SPARES = 2;

    /**
     * The delay before each of the {@link #QUICK_SPARES}. Both start within the default call
     * timeout. The second spare is left out if the race ends after {@link #DEFAULT_TIMEOUT},
     * because the next race then opens a connection anyway.
     */
    public static final long QUICK_SPARE_DELAY = millis(2_000);

    /** The delay before a try repeats its identity probe after a transient error. */
    public static final long IDENTIFY_RETRY_DELAY = millis(100);

    /**
     * The longest backoff between races for a member that the client needs. At this backoff, the
     * client starts at most three races per second. gRPC's own backoff of 1 s to 2 min would take
     * too long to notice that a cluster is available again.
     */
    public static final long MAX_BACKOFF = millis(500);

    /** The number of other connected members with which a lost member is not urgently needed. */
    public static final int ENOUGH_MEMBERS = 2;

    /** The longest backoff while the client has {@link #ENOUGH_MEMBERS}. */
    public static final long MAX_EXTENDED_BACKOFF = millis(5_000);

    /** The downtime up to which a member may merely be restarting. */
    public static final long QUICK_RESTART = millis(2_000);

    /**
     * Replaces {@link #MAX_EXTENDED_BACKOFF} during a {@link #QUICK_RESTART}, so that the client
     * reconnects within a second of the member's return.
     */
    public static final long MAX_RESTART_BACKOFF = millis(900);

    /**
     * While the application makes calls, the backoff is at most the member's downtime divided by
     * this number, because the member could take a share of those calls.
     */
    public static final int BUSY_BACKOFF_DIVISOR = 3;

    /**
     * The backoff after connecting with new TLS credentials has failed. It can be long because the
     * old connection still works.
     */
    public static final long REPLACEMENT_BACKOFF = millis(5_000);

    /**
     * The shortest grace period after an outage. The other endpoints are backing off at that point,
     * and only start to reconnect when the first endpoint is back.
     */
    public static final long MIN_GRACE_AFTER_OUTAGE = millis(100);

    /** The longest time for which calls wait for more endpoints once the first has connected. */
    public static final long MAX_GRACE = millis(500);

    /**
     * If another cluster responds behind an endpoint twice within this time, the client keeps its
     * last connection, because reconnecting has not helped.
     */
    public static final long OTHER_CLUSTER_WINDOW = millis(10_000);

    /** The shortest time between two checks of whether an endpoint's URL has the wrong scheme. */
    public static final long SCHEME_PROBE_INTERVAL = millis(5_000);

    /** The timeout of such a check, for connecting and again for the response. */
    public static final long SCHEME_PROBE_TIMEOUT = millis(3_000);

    /**
     * How long a lookup may be unanswered before the last known addresses are tried. Earlier
     * lookups do not shorten this time, because DNS may have recovered since.
     */
    public static final long LAST_KNOWN_DELAY = millis(500);

    /**
     * How long a lookup may be unanswered before DNS counts as failing. It is also the interval of
     * the lookup's watchdog. Even on a busy machine, a lookup gets a thread in much less time.
     */
    public static final long DNS_FAILING_AFTER = millis(3_000);

    /** The timeout of one query to one DNS server. */
    public static final long DNS_QUERY_TIMEOUT = millis(2_000);

    /** The timeout of all queries of one lookup. It allows for one lost datagram. */
    public static final long DNS_LOOKUP_TIMEOUT = 2 * DNS_QUERY_TIMEOUT;

    /**
     * The number of watchdog checks after which a lookup whose queries should have ended is lost.
     * Checks are counted instead of time, so that a process pause uses up only one of them.
     */
    public static final int DNS_WATCHDOG_CHECKS =
        (int) (DNS_LOOKUP_TIMEOUT / DNS_FAILING_AFTER) + 3;

    /**
     * The delay before a failed lookup is repeated in the background. Without these lookups, an
     * endpoint that is connected would never notice the end of a DNS outage.
     */
    public static final long DNS_RETRY_DELAY = millis(5_000);

    /**
     * The longest time for which a resolved address is cached, in whole seconds. This short cache
     * protects the DNS servers, because a disconnected endpoint looks up its host several times a
     * second.
     */
    public static final long DNS_MAX_TTL = millis(1_000);

    /** The shortest backoff between the queries for a host that DNS has failed to resolve. */
    public static final long DNS_MIN_BACKOFF = millis(1_000);

    /** The longest such backoff, at which a host that is gone permanently causes few queries. */
    public static final long DNS_MAX_BACKOFF = millis(10_000);

    /**
     * Within those bounds, the backoff is the time for which the lookups have been failing, divided
     * by this number. It grows slowly, so that the client soon finds a host that has restarted.
     */
    public static final int DNS_BACKOFF_DIVISOR = 20;

    /**
     * How long a failure is remembered after the host's last lookup. A disconnected endpoint looks
     * up its host more often than this, so an older failure is no longer needed.
     */
    public static final long DNS_FAILURE_RETENTION = millis(60_000);

    /**
     * How long DNS queries use the same source port. A new port makes responses harder to forge,
     * but needs a new Netty resolver, which draws 16,384 secure random numbers.
     */
    public static final long DNS_PORT_LIFETIME = millis(10_000);

    /** How long {@code close()} waits for each task that it hands to the DNS thread. */
    public static final long DNS_CLOSE_WAIT = millis(1_000);

    /** The most hosts whose addresses are remembered. Discovery may keep replacing endpoints. */
    public static final int MAX_KNOWN_HOSTS = 1_000;

    private ConnectLimits() {}
  }

  /**
   * Limits for the search for members that share one address, for example behind an L4 load
   * balancer. The client opens more connections to that address until it has reached every voting
   * member. Each such try costs a healthy member a handshake.
   */
  public static final class SearchLimits {
    /**
     * The number of voting members that the client assumes if it has no member list. If at least
     * this many endpoints are configured, the client assumes one endpoint per member, and does not
     * search unless its connections show otherwise.
     */
    public static final int USUAL_VOTERS = 3;

    /**
     * The number of tries at the start of a search that follow each other quickly, without an
     * exponential backoff. The client wants to reach the other members before the next fault, which
     * may come soon.
     */
    public static final int QUICK_TRIES = 5;

    /**
     * Replaces {@link #QUICK_TRIES} while the missing member is the leader, to which writes should
     * go. With three members, 15 tries all miss the leader only once in 440 times.
     */
    public static final int QUICK_TRIES_FOR_LEADER = 15;

    /**
     * The number of tries after which the search stops if the endpoint has always led to the same
     * member. The client then assumes that the endpoint is that member's own address.
     */
    public static final int MAX_TRIES = 9;

    /**
     * While a quick try is still in progress, the client waits at least this long before it starts
     * the next try in parallel. A try that takes longer may have reached a frozen member.
     */
    public static final long QUICK_PAUSE = millis(250);

    /**
     * The first backoff after the quick tries. It doubles with each try, up to {@link #IDLE},
     * because all clients search for the same missing member at the same time.
     */
    public static final long FIRST_BACKOFF = millis(1_000);

    /**
     * The longest backoff while the search is urgent. It is urgent if none of the connected voting
     * members is healthy, and the client has not reached a majority of the voting members either.
     * It is short because the load balancer may soon take the faulty member out of its rotation.
     */
    public static final long MAX_URGENT_BACKOFF = millis(4_000);

    /**
     * The budget for all tries: a burst of 30, and then one every 2 s. It limits the search if a
     * load balancer closes connections as fast as the client opens them.
     */
    public static final Budget.Terms TRIES = new Budget.Terms(30, millis(2_000));

    /**
     * How many times the latest connect time the member search waits between quick tries, unless
     * the search is urgent. Otherwise the tries of a starting fleet would pile up.
     */
    public static final int PAUSE_FACTOR = 3;

    /** The factor by which that wait grows while an earlier try is still in progress. */
    public static final int OVERLAP_FACTOR = 2;

    /** The largest fraction by which the search's backoff is randomly shortened or extended. */
    public static final double JITTER = 0.25;

    private SearchLimits() {}
  }

  /**
   * Limits for detecting slow members and overdue reads. Overdue or slow reads start a latency
   * comparison, in which the client sends rounds of identical probes to all members. A member that
   * is clearly slower than the others gets the verdict {@code SLOW}.
   */
  public static final class SlowLimits {
    /**
     * The number of recent read durations that the client keeps for each member. With this many,
     * the second longest is about the 99th percentile.
     */
    public static final int KEPT_READS = 128;

    /**
     * The number of consecutive reads that must all be slow before the client draws a conclusion
     * from them. Among this many reads, at least one is likely to be small and not to have waited
     * in a queue.
     */
    public static final int READS_IN_A_ROW = 4;

    /**
     * The read count in three rules that save latency probes while the application reads little.
     * Reads at all members count together.
     *
     * <ul>
     *   <li>A slow member is checked again ahead of schedule only if there have been this many
     *       reads since the latest comparison.
     *   <li>Until the client has made this many reads since it started, it postpones comparisons on
     *       a busy cluster (see {@link #QUEUED}).
     *   <li>With fewer reads, a new client ignores small differences between the members'
     *       round-trip times for about a minute.
     * </ul>
     */
    public static final int FEW_READS = 20;

    /**
     * The average time between two rounds of a latency comparison. In a round, each member gets one
     * latency probe. A CPU-throttled member runs in bursts, with pauses in between. This interval
     * is short enough for one such pause to delay several rounds, and thus to raise the member's
     * median response time.
     */
    public static final long ROUND = millis(25);

    /**
     * The number of rounds that a comparison needs to mark a member as slow, or as fast again.
     * Eight rounds take about 200 ms, which spans two of Linux's CPU throttling periods.
     */
    public static final int ROUNDS = 8;

    /**
     * The number of rounds in the longest comparison. It takes this many to mark a member as slow
     * if its delay exceeds {@link #distantMargin} but not {@link #stallMargin}. A busy machine can
     * cause such a small delay for a while, so {@link #ROUNDS} rounds are not enough evidence.
     */
    public static final int MAX_ROUNDS = 32;

    /**
     * The cooldown after a latency comparison, during which slow reads start no new comparison. It
     * limits the load that the probes cause.
     */
    public static final long REST = millis(300);

    /**
     * The interval at which a client that makes many reads checks whether a slow member has
     * recovered. If a member recovers in less than this time, its {@code SLOW} verdict counts as a
     * false alarm.
     */
    public static final long RECHECK = millis(1_000);

    /**
     * The maximum of {@link #overdrawnRest}. It is long enough for a fleet of clients on a
     * saturated cluster to stop switching from member to member.
     */
    private static final long MAX_REST = millis(20_000);

    /**
     * If even the fastest member takes longer than this to answer a probe, probes measure queueing
     * instead of distance. A client that has made few reads then postpones its comparison.
     */
    public static final long QUEUED = millis(50);

    /**
     * The delay that any busy machine occasionally adds to a request. A shorter delay neither makes
     * a read overdue nor makes a probe count as stalled.
     */
    private static final long NOISE = millis(10);

    /**
     * The lower bound of {@link #distantMargin}. The extra network hop from a follower to a leader
     * in the same zone takes less, and must not make the follower count as slow.
     */
    private static final long HOP = millis(1);

    /**
     * A time far above the latency of a normal read. {@link #lateAfter} returns it until a member
     * has completed four reads. After that, {@code lateAfter} returns a longer time only if each of
     * the last four reads took more than half of this time.
     */
    private static final long FALLBACK_OVERDUE_TIME = millis(500);

    private SlowLimits() {}

    /**
     * Returns the cooldown that replaces {@link #REST} while false alarms have overdrawn the
     * {@linkplain FailoverLimits#HEDGES budget}: 300 ms for each probe of the latest false alarm,
     * but at least 3 s, at most 20 s. It grows with the number of probes because otherwise the
     * probes of many clients would cause the very queues that they measure.
     */
    public static long overdrawnRest(int probes) {
      return clamp(probes * REST, 10 * REST, MAX_REST);
    }

    /**
     * Returns how long a read may take before it is overdue, so that it may be hedged and may start
     * a latency comparison. This is twice the 99th percentile of the member's recent reads, but at
     * least 10 ms, at most 16 s.
     *
     * <p>Reads that have waited for an election inflate the percentile. The result therefore
     * exceeds 500 ms only if the last four reads were all slow, and is then at most twice as long
     * as the fastest of these four.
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

    /**
     * Returns the margin that the caller adds to {@code longest} to find stalled requests. A
     * request has stalled if it takes more than twice {@code longest} plus 10 ms, for example more
     * than 20 ms if {@code longest} is 5 ms (a margin of 15 ms). The margin is at least 10 ms, at
     * most 1.01 s.
     *
     * @param longest the longest response time of the steadiest member, which is the member with
     *     the lowest such maximum
     */
    public static long stallMargin(long longest) {
      return NOISE + min(longest, MAX_ESTIMATE);
    }

    /**
     * Returns by how much a member's shortest response time must exceed {@code shortest} for that
     * member to count as distant. The margin grows by half of {@code shortest}, and is at least 1
     * ms, at most 501 ms.
     *
     * @param shortest the shortest response time among the compared members
     */
    public static long distantMargin(long shortest) {
      return HOP + min(shortest, MAX_ESTIMATE) / 2;
    }

    /**
     * Returns a {@link #distantMargin} that is 10 ms wider, for response times that were measured
     * only once or twice, on a machine that may be busy.
     */
    public static long farMargin(long shortest) {
      return NOISE + distantMargin(shortest);
    }

    /**
     * Returns by how much a slow member's shortest response time may exceed {@code shortest} for
     * that member to count as near again. The margin grows by a quarter of {@code shortest}, and is
     * at least 0.75 ms, at most 251 ms. It is smaller than {@link #distantMargin}, so that the
     * verdict does not flap.
     */
    public static long nearMargin(long shortest) {
      return (3 * HOP + min(shortest, MAX_ESTIMATE)) / 4;
    }
  }
}
