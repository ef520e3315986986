package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.login.Login;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.balancer.login.TokenSource;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lends the token of the connection's user to probes. They cause no login unless a heartbeat needs
 * one or a member has restarted, and do not repeat a token to a member that has refused it, because
 * etcd logs each refusal. Thread-safe.
 */
public final class ProbeCredentials {
  private final Supplier<@Nullable TokenSource> tokens;
  private final BooleanSupplier mayShowCertificate;
  private final AtomicBoolean isLoggingIn = new AtomicBoolean();
  private volatile boolean isRefusalLogged;

  /**
   * Creates the credentials.
   *
   * @param tokens returns null if the connection has neither a password nor a token
   */
  public ProbeCredentials(
      Supplier<@Nullable TokenSource> tokens, BooleanSupplier mayShowCertificate) {
    this.tokens = tokens;
    this.mayShowCertificate = mayShowCertificate;
  }

  /**
   * Returns whether etcd may take a request without a token for that of a user who does not exist,
   * by the name in the client certificate. It logs that as an error.
   */
  boolean mayNameUnknownUser() {
    return tokens.get() != null && mayShowCertificate.getAsBoolean();
  }

  /** Returns whether the connection has a password or a token. */
  boolean hasUser() {
    return tokens.get() != null;
  }

  /** Returns the token for a probe of this member; null if there is none. */
  @Nullable Token tokenFor(MemberKey member) {
    TokenSource source = tokens.get();
    Token token = source == null ? null : source.current();
    return token == null || token.wasRefusedBy(member) ? null : token;
  }

  /**
   * As {@link #tokenFor}, but a member that has refused the token gets it again from time to time.
   */
  @Nullable Token tokenKnownAt(MemberKey member) {
    TokenSource source = tokens.get();
    Token token = source == null ? null : source.current();
    return token != null && token.isKnownAt(member) ? token : null;
  }

  /** Starts a login if there is no token. Runs the application's interceptors. */
  void logInUnlessLoggedIn() {
    TokenSource source = tokens.get();
    if (source != null && source.current() == null && isLoggingIn.compareAndSet(false, true)) {
      var unused = source.next().whenComplete((token, failure) -> loginEnded(failure));
    }
  }

  /** No caller sees this failure, so a refusal is logged, once until a login succeeds. */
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

  /** Handles a refusal. If the token has ended, the next call logs in without trying it. */
  void refused(Token token, MemberKey member, boolean isBalancer) {
    TokenSource source = Objects.requireNonNull(tokens.get());
    boolean mayBeValidElsewhere = token.refusedBy(member) && !isBalancer; // which stands for all

    if (token.isYoung()) {
      return;
    }
    if (token.mayBeForgottenBy(member)) {
      source.replace(token);
    } else if (!mayBeValidElsewhere) {
      source.refused(token);
    }
  }

  /** Discards a token that etcd neither accepts nor refuses. */
  void discard(Token token) {
    TokenSource source = tokens.get();
    if (source != null && !token.isVoid()) {
      source.refused(token);
      token.setVoid(true);
      ConnectionLog.get()
          .warn(
              "etcd does not answer requests with the current authentication token, probably because"
                  + " it was restored from a backup. The client needs a new token; if you have set"
                  + " a fixed one with token(...), replace it");
    }
  }

  /** Returns whether the token was discarded, and another can take its place. */
  boolean isDiscarded(Token token) {
    TokenSource source = tokens.get();
    return token.isVoid() && source != null && source.current() != token;
  }
}
