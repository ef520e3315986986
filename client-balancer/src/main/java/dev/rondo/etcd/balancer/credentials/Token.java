package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An etcd authentication token, together with a record of which members have accepted or rejected
 * it. A token with an empty text means that the cluster has authentication disabled. Thread-safe.
 *
 * <p>The record is needed because etcd returns the same error for an expired token as for a token
 * that the member does not know, for example because the member is lagging or has restarted. In the
 * second case, other members may still accept the token.
 *
 * <p>Tokens are compared by identity, so that the rejection of an old token does not affect a new
 * token with the same text. {@link #toString} does not show the text.
 */
public final class Token {
  /**
   * How long a new token may be unknown to some members, because they have not yet applied the
   * login's Raft log entry.
   */
  private static final long YOUNG_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * The age from which a rejection is no longer attributed to a lagging member, so that {@link
   * #rejectedBy} gives the token up. Waiting longer would not help, because a restarted member
   * never learns an old token.
   */
  private static final long OLD_NANOS = Duration.ofMinutes(1).toNanos();

  /**
   * Matches a simple token, which is etcd's default token type. Members learn a simple token from
   * the Raft log, whereas they can verify a JWT without a log entry.
   */
  private static final Pattern SIMPLE = Pattern.compile("\\w+\\.\\d+");

  private static final Metadata.Key<String> KEY =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final String text;
  private final @Nullable MemberKey firstToKnow; // the issuer of a simple token, if known
  private final boolean isSimple;
  private final long youngNanos;
  private final Scheduler scheduler;
  private final long createdAt;
  private final Set<MemberKey> accepting = ConcurrentHashMap.newKeySet();
  private final Map<MemberKey, Long> avoidedUntilAge = new ConcurrentHashMap<>();
  // The members that the client has reconnected to, and that have not accepted the token since.
  private final Set<MemberKey> reconnected = ConcurrentHashMap.newKeySet();
  private volatile boolean isHanging;

  private Token(String text, @Nullable MemberKey issuer, long youngNanos, Scheduler scheduler) {
    this.text = text;
    this.isSimple = SIMPLE.matcher(text).matches();
    this.firstToKnow = isSimple ? issuer : null;
    this.youngNanos = youngNanos;
    this.scheduler = scheduler;
    this.createdAt = scheduler.nanoTime();
  }

  /**
   * Returns the token from a login that has just succeeded.
   *
   * @param issuer the member that has answered the login, or null if that member is unknown
   */
  static Token issued(String text, @Nullable MemberKey issuer, Scheduler scheduler) {
    return new Token(text, issuer, YOUNG_NANOS, scheduler);
  }

  /** Returns a token that the application has supplied. */
  public static Token supplied(String text, Scheduler scheduler) {
    return new Token(text, null, SIMPLE.matcher(text).matches() ? YOUNG_NANOS : 0, scheduler);
  }

  /**
   * Returns the placeholder for a cluster that has authentication disabled. It adds no header to
   * calls.
   */
  static Token none(Scheduler scheduler) {
    return new Token("", null, 0, scheduler);
  }

  /** Returns whether this is the placeholder for a cluster that has authentication disabled. */
  public boolean isNone() {
    return text.isEmpty();
  }

  /** Adds the token to the headers of a call, unless the cluster needs none. */
  public void addTo(Metadata headers) {
    if (!isNone()) {
      headers.put(KEY, text);
    }
  }

  /**
   * Returns whether this is a simple token, which is etcd's default token type. Its text ends with
   * a Raft log index.
   */
  public boolean isSimple() {
    return isSimple;
  }

  /**
   * Records whether requests with this token hang. That happens if the token contains a Raft log
   * index that the cluster has not reached, for example after a restore from a backup, because etcd
   * then waits for that index.
   */
  public void setHanging(boolean given) {
    isHanging = given;
  }

  public boolean isHanging() {
    return isHanging;
  }

  /**
   * Returns whether the token is so new that some members may not know it yet. A rejection is then
   * not a reason to log in again.
   */
  public boolean isYoung() {
    return age() < youngNanos;
  }

  /**
   * Records that the client has opened a new connection to this member, which means that the member
   * may have restarted.
   */
  public void connectedTo(MemberKey member) {
    reconnected.add(member);
  }

  /**
   * Returns whether this member may have lost the token in a restart. That is the case if the
   * client has reconnected to the member, and the member has not accepted the token since.
   */
  public boolean mayBeForgottenBy(MemberKey member) {
    return reconnected.contains(member);
  }

  /** Returns whether this member can be expected to know the token. */
  public boolean isKnownAt(MemberKey member) {
    return timeToReach(member).isZero() && !isAvoided(member);
  }

  /**
   * Returns how much longer this member may need to learn the token from the Raft log. Returns zero
   * for the member that has issued the token, for a JWT, and if the issuer is unknown.
   */
  public Duration timeToReach(MemberKey member) {
    return firstToKnow == null || firstToKnow.equals(member)
        ? Duration.ZERO
        : Duration.ofNanos(Math.max(0, youngNanos - age()));
  }

  /** Records that a call with this token has succeeded at this member. */
  public void acceptedBy(MemberKey member) {
    if (!accepting.contains(member)) { // unlike add(), contains() takes no lock
      accepting.add(member);
    }
    avoidedUntilAge.remove(member);
    reconnected.remove(member);
  }

  /**
   * Records that this member has rejected the token. Calls avoid the member until the token is
   * twice as old as it is now, and for at least {@link #YOUNG_NANOS}.
   *
   * @return whether other members may still accept the token. That is assumed if this member has
   *     never accepted the token, and the token is younger than {@link #OLD_NANOS}.
   */
  public boolean rejectedBy(MemberKey member) {
    long age = age();
    avoidedUntilAge.put(member, age + Math.max(age, YOUNG_NANOS));
    return age < OLD_NANOS && !accepting.contains(member);
  }

  /** Returns whether this member has rejected the token, and has not accepted it since. */
  public boolean wasRejectedBy(MemberKey member) {
    return avoidedUntilAge.containsKey(member);
  }

  /**
   * Returns the members that calls currently avoid, because those members have rejected the token.
   */
  public Set<MemberKey> avoided() {
    return avoidedUntilAge.isEmpty()
        ? Set.of()
        : avoidedUntilAge.keySet().stream().filter(this::isAvoided).collect(Collectors.toSet());
  }

  /**
   * Returns a predicate that matches the members that are avoided now, for as long as their current
   * period of avoidance lasts. Rejections that are recorded after this call do not affect the
   * predicate.
   */
  public Predicate<MemberKey> stillAvoided() {
    if (avoidedUntilAge.isEmpty()) {
      return member -> false;
    }
    Map<MemberKey, Long> snapshot =
        new HashMap<>(avoidedUntilAge); // Map.copyOf can fail if it changes
    return member -> age() < snapshot.getOrDefault(member, Long.MIN_VALUE);
  }

  private boolean isAvoided(MemberKey member) {
    Long until = avoidedUntilAge.get(member);
    return until != null && age() < until;
  }

  private long age() {
    return scheduler.nanoTime() - createdAt;
  }

  @Override
  public String toString() {
    return isNone() ? "no token" : "a token";
  }
}
