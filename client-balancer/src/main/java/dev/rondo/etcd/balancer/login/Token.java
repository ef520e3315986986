package dev.rondo.etcd.balancer.login;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
  private final @Nullable Endpoint firstToKnow; // null unless one member is known to be first
  private final long youngNanos;
  private final Scheduler scheduler;
  private final long createdAt;
  private final Set<Endpoint> accepting = ConcurrentHashMap.newKeySet();
  private final Map<Endpoint, Long> avoidedUntilAge = new ConcurrentHashMap<>();

  private Token(String text, @Nullable Endpoint firstToKnow, long youngNanos, Scheduler scheduler) {
    this.text = text;
    this.firstToKnow = firstToKnow;
    this.youngNanos = youngNanos;
    this.scheduler = scheduler;
    this.createdAt = scheduler.nanoTime();
  }

  /**
   * Returns the token of a login that has just succeeded.
   *
   * @param issuer null if that is not known
   */
  static Token issued(String text, @Nullable Endpoint issuer, Scheduler scheduler) {
    return new Token(text, SIMPLE.matcher(text).matches() ? issuer : null, YOUNG_NANOS, scheduler);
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

  /** Returns whether the token is so new that a refusal is no reason to get another. */
  public boolean isYoung() {
    return age() < youngNanos;
  }

  /** Returns whether the member of this endpoint can be expected to know the token. */
  public boolean isKnownAt(Endpoint endpoint) {
    return timeToReach(endpoint).isZero() && !isAvoided(endpoint);
  }

  /** Returns how long the member of this endpoint may still need to apply the login. */
  public Duration timeToReach(Endpoint endpoint) {
    return firstToKnow == null || firstToKnow.equals(endpoint)
        ? Duration.ZERO
        : Duration.ofNanos(Math.max(0, youngNanos - age()));
  }

  /** Records that a call with this token has succeeded. */
  public void acceptedBy(Endpoint endpoint) {
    if (!accepting.contains(endpoint)) { // unlike add, this takes no lock
      accepting.add(endpoint);
    }
    avoidedUntilAge.remove(endpoint);
  }

  /**
   * Records a refusal. The endpoint is avoided until the token is twice as old.
   *
   * @return whether other members may still accept the token
   */
  public boolean refusedBy(Endpoint endpoint) {
    long age = age();
    avoidedUntilAge.put(endpoint, age + Math.max(age, YOUNG_NANOS));
    return age < OLD_NANOS && !accepting.contains(endpoint);
  }

  /** Returns whether this endpoint has refused the token, and has not accepted it since. */
  public boolean wasRefusedBy(Endpoint endpoint) {
    return avoidedUntilAge.containsKey(endpoint);
  }

  /** Returns the endpoints that are avoided now, because they have refused the token. */
  public Set<Endpoint> avoided() {
    return avoidedUntilAge.isEmpty()
        ? Set.of()
        : avoidedUntilAge.keySet().stream().filter(this::isAvoided).collect(Collectors.toSet());
  }

  private boolean isAvoided(Endpoint endpoint) {
    Long until = avoidedUntilAge.get(endpoint);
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
