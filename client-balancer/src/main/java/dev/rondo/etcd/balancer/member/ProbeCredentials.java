package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.credentials.Login;
import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.credentials.TokenSource;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.MemberKey;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides the user's authentication token for probes.
 *
 * <p>Probes cause a login only in special cases, such as when a watch heartbeat needs a token or a
 * restarted member has forgotten the token. Ordinary probes do not send a token again to a member
 * that has rejected it, because etcd logs each rejection. Thread-safe.
 */
public final class ProbeCredentials {
  private final Supplier<@Nullable TokenSource> tokens;
  private final BooleanSupplier mayPresentCertificate;
  private final AtomicBoolean isLoggingIn = new AtomicBoolean();
  private volatile boolean isRefusalLogged;

  /**
   * Creates the credentials.
   *
   * @param tokens returns the source of tokens, or null if the client has neither a password nor a
   *     token
   * @param mayPresentCertificate returns whether the client may present a TLS client certificate
   */
  public ProbeCredentials(
      Supplier<@Nullable TokenSource> tokens, BooleanSupplier mayPresentCertificate) {
    this.tokens = tokens;
    this.mayPresentCertificate = mayPresentCertificate;
  }

  /**
   * Returns whether the client has both a password or token and a client certificate. For a request
   * without a token, etcd may then use the certificate's common name as the user name, and log an
   * error because that user does not exist.
   */
  boolean mayUseCertificateAsUser() {
    return tokens.get() != null && mayPresentCertificate.getAsBoolean();
  }

  /** Returns whether the client has a password, a token or a client certificate. */
  public boolean hasAny() {
    return hasUser() || mayPresentCertificate.getAsBoolean();
  }

  /** Returns whether the client has credentials, but no token from them at the moment. */
  boolean isWithoutToken() {
    TokenSource source = tokens.get();
    return source != null && source.current() == null;
  }

  /** Returns whether the client has a password or a token. */
  boolean hasUser() {
    return tokens.get() != null;
  }

  /**
   * Returns the token to send to this member, or null if there is none or the member has rejected
   * it.
   */
  @Nullable Token tokenFor(MemberKey member) {
    TokenSource source = tokens.get();
    Token token = source == null ? null : source.current();
    return token == null || token.wasRejectedBy(member) ? null : token;
  }

  /**
   * Like {@link #tokenFor}, but tries the token again from time to time at a member that has
   * rejected it. Returns null while the member may not have applied the login yet.
   */
  @Nullable Token tokenKnownAt(MemberKey member) {
    TokenSource source = tokens.get();
    Token token = source == null ? null : source.current();
    return token != null && token.isKnownAt(member) ? token : null;
  }

  /**
   * Starts a login if there is no token, unless an earlier login from this method is still in
   * flight. Runs the application's gRPC interceptors.
   */
  void logInUnlessLoggedIn() {
    TokenSource source = tokens.get();
    if (source != null && source.current() == null && isLoggingIn.compareAndSet(false, true)) {
      var unused = source.next().whenComplete((token, failure) -> loginEnded(failure));
    }
  }

  /**
   * Logs a warning if etcd has rejected the credentials, because no caller sees this failure. The
   * warning is not repeated until a login has succeeded.
   */
  private void loginEnded(@Nullable Throwable failure) {
    EtcdException refusal =
        failure == null
            ? null
            : Login.failure(failure).filter(known -> known.code() == Code.AUTH_FAILED).orElse(null);
    if (refusal != null && !isRefusalLogged) {
      ConnectionLog.get()
          .warn(
              "cannot authenticate for watch heartbeats, so the client cannot confirm that watches"
                  + " are up to date: {}",
              refusal.getMessage());
    }
    isRefusalLogged = refusal != null || (failure != null && isRefusalLogged);
    isLoggingIn.set(false);
  }

  /**
   * Handles a member's rejection of the token. If the token turns out to be invalid at all members,
   * the next call authenticates again without trying the token first.
   */
  void refused(Token token, MemberKey member, boolean isL7LoadBalancer) {
    TokenSource source = Objects.requireNonNull(tokens.get());
    // A connection to an L7 load balancer represents all members, so no other member is left to
    // try.
    boolean mayBeValidElsewhere = token.rejectedBy(member) && !isL7LoadBalancer;

    if (token.isYoung()) {
      return;
    }
    if (token.mayBeForgottenBy(member)) {
      source.replace(token);
    } else if (!mayBeValidElsewhere) {
      source.refused(token);
    }
  }

  /** Discards a token that makes requests hang, because etcd neither accepts nor rejects it. */
  void discard(Token token) {
    TokenSource source = tokens.get();
    if (source != null && !token.isHanging()) {
      source.refused(token);
      token.setHanging(true);
      ConnectionLog.get()
          .warn(
              "etcd does not answer requests with the current authentication token, probably because"
                  + " it was restored from a backup. The client needs a new token; if you have set"
                  + " a fixed one with token(...), replace it");
    }
  }

  /** Returns whether the token has been discarded, and is no longer the current token. */
  boolean isDiscarded(Token token) {
    TokenSource source = tokens.get();
    return token.isHanging() && source != null && source.current() != token;
  }
}
