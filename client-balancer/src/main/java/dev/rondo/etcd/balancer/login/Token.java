package dev.rondo.etcd.balancer.login;

import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A token, or the result that the cluster needs none, and which members know it. A member refuses a
 * token that it does not know with the same error as one that has expired.
 *
 * <p>Tokens are compared by identity, so that the refusal of an old token does not affect a new one
 * with the same text. {@link #toString} does not show the text. Safe for use by many threads.
 */
public final class Token {
  /** How long members may need to apply a login. */
  private static final long YOUNG_NANOS = Duration.ofSeconds(1).toNanos();

  /** From this age on, any refusal ends a token, because a restarted member never learns it. */
  private static final long OLD_NANOS = Duration.ofMinutes(1).toNanos();

  /** etcd's default kind of token, which members learn from the log. A JWT needs no such entry. */
  private static final Pattern SIMPLE = Pattern.compile("\\w+\\.\\d+");

  private static final Metadata.Key<String> KEY =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final String text;
  private final @Nullable MemberKey firstToKnow; // null unless one member is known to be first
  private final boolean isSimple;
  private final long youngNanos;
  private final Scheduler scheduler;
  private final long createdAt;
  private final Set<MemberKey> accepting = ConcurrentHashMap.newKeySet();
  private final Map<MemberKey, Long> avoidedUntilAge = new ConcurrentHashMap<>();
  private final Set<MemberKey> reconnected = ConcurrentHashMap.newKeySet(); // until they accept it
  private volatile boolean isVoid;

  private Token(String text, @Nullable MemberKey issuer, long youngNanos, Scheduler scheduler) {
    this.text = text;
    this.isSimple = SIMPLE.matcher(text).matches();
    this.firstToKnow = isSimple ? issuer : null;
    this.youngNanos = youngNanos;
    this.scheduler = scheduler;
    this.createdAt = scheduler.nanoTime();
  }

  /**
   * Returns the token of a login that has just succeeded.
   *
   * @param issuer null if that is not known
   */
  static Token issued(String text, @Nullable MemberKey issuer, Scheduler scheduler) {
    return new Token(text, issuer, YOUNG_NANOS, scheduler);
  }

  /** Returns a token that the application has supplied. */
  public static Token supplied(String text, Scheduler scheduler) {
    return new Token(text, null, SIMPLE.matcher(text).matches() ? YOUNG_NANOS : 0, scheduler);
  }

  /** Returns the result of a login to a cluster without authentication. */
  static Token none(Scheduler scheduler) {
    return new Token("", null, 0, scheduler);
  }

  /** Adds the token to the headers of a call, unless the cluster needs none. */
  public void addTo(Metadata headers) {
    if (!text.isEmpty()) {
      headers.put(KEY, text);
    }
  }

  /**
   * Returns whether the token is of etcd's default kind, which ends with an index of Raft's log.
   */
  public boolean isSimple() {
    return isSimple;
  }

  /** Records whether etcd waits for an index that its log does not have, as after a restore. */
  public void setVoid(boolean given) {
    isVoid = given;
  }

  public boolean isVoid() {
    return isVoid;
  }

  /** Returns whether the token is so new that a refusal is no reason to get another. */
  public boolean isYoung() {
    return age() < youngNanos;
  }

  /** Records a new connection to a member, which may have restarted. */
  public void connectedTo(MemberKey member) {
    reconnected.add(member);
  }

  /** Returns whether this member may have restarted, and lost a token that the others know. */
  public boolean mayBeForgottenBy(MemberKey member) {
    return reconnected.contains(member);
  }

  /** Returns whether this member can be expected to know the token. */
  public boolean isKnownAt(MemberKey member) {
    return timeToReach(member).isZero() && !isAvoided(member);
  }

  /** Returns how long this member may still need to apply the login. */
  public Duration timeToReach(MemberKey member) {
    return firstToKnow == null || firstToKnow.equals(member)
        ? Duration.ZERO
        : Duration.ofNanos(Math.max(0, youngNanos - age()));
  }

  /** Records that a call with this token has succeeded. */
  public void acceptedBy(MemberKey member) {
    if (!accepting.contains(member)) { // unlike add, this takes no lock
      accepting.add(member);
    }
    avoidedUntilAge.remove(member);
    reconnected.remove(member);
  }

  /**
   * Records a refusal. The member is avoided until the token is twice as old.
   *
   * @return whether other members may still accept the token
   */
  public boolean refusedBy(MemberKey member) {
    long age = age();
    avoidedUntilAge.put(member, age + Math.max(age, YOUNG_NANOS));
    return age < OLD_NANOS && !accepting.contains(member);
  }

  /** Returns whether this member has refused the token, and has not accepted it since. */
  public boolean wasRefusedBy(MemberKey member) {
    return avoidedUntilAge.containsKey(member);
  }

  /** Returns the members that are avoided now, because they have refused the token. */
  public Set<MemberKey> avoided() {
    return avoidedUntilAge.isEmpty()
        ? Set.of()
        : avoidedUntilAge.keySet().stream().filter(this::isAvoided).collect(Collectors.toSet());
  }

  /**
   * Returns a test for the members that are avoided now and are still avoided when the test runs.
   * Unlike {@link #avoided}, the test ignores later rejections, and also notices when the period
   * for which a member is avoided has ended.
   */
  public Predicate<MemberKey> stillAvoided() {
    if (avoidedUntilAge.isEmpty()) {
      return member -> false;
    }
    Map<MemberKey, Long> snapshot = Map.copyOf(avoidedUntilAge);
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
    return text.isEmpty() ? "no token" : "a token";
  }
}
