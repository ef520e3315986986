package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.Limits.ProbeLimits;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.internal.TokenRejection;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.wire.MemberListResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the probes that a member can answer without contacting its peers. They reveal the member's
 * identity, the leader that it knows, the member list, and whether its process is running. Each
 * connection has one prober.
 *
 * <p>At most one status probe is in flight, so callers may request one as often as they like. Runs
 * in gRPC's synchronization context.
 */
public final class MemberProber {

  private static final int SERVING = 1; // the status SERVING in a gRPC health check response

  private final ConnectedMember member;
  private final ProbeSender sender;
  private final EndpointConnection connection;
  private final MemberHealth health;

  private @Nullable MemberReport identity; // the latest partial report, which needed a token
  private long statusRequestedAt;
  private boolean isStatusInFlight;
  private boolean isStatusWithTokenInFlight;
  private @Nullable Token tokenInFlight; // the token of that probe
  private boolean rosterNeedsToken;
  private boolean statusNeedsToken;
  private @Nullable Token lastStatusToken; // from the last status probe; null if that failed

  MemberProber(ConnectedMember member, ProbeSender sender) {
    this.member = member;
    this.sender = sender;
    this.connection = sender.connection;
    this.health = connection.health();
    this.statusRequestedAt = health.clock().nanoTime();
  }

  /** Returns when the client last requested the member's status, for whatever reason. */
  long statusRequestedAt() {
    return statusRequestedAt;
  }

  /**
   * Asks the member for its identity, and if possible for its full status. If authentication is
   * enabled, newer etcd versions reject a status request that has no token. The prober then sends
   * an empty transaction, whose response header reveals only the cluster ID and the member ID.
   *
   * @param then receives the report, or null if the probe has failed, and the probe's gRPC status
   */
  public void identify(long timeout, BiConsumer<@Nullable MemberReport, Status> then) {
    Token known = sender.token() == lastStatusToken ? lastStatusToken : null;
    Consumer<ProbeResponse<?>> report =
        response -> then.accept(MemberReport.of(response), response.status());
    Runnable withoutStatus =
        () -> sender.send(ProbeRequest.EMPTY_TXN, null, timeout, report::accept);
    if (known == null && needsTokenForStatus()) {
      withoutStatus.run();
      return;
    }
    requestStatus(
        known,
        timeout,
        response -> {
          if (response.isAuthRefusal()) {
            statusNeedsToken = true;
            withoutStatus.run();
          } else if (response.isTooLarge()) {
            withoutStatus.run(); // otherwise the member would be used with its cluster ID unchecked
          } else {
            report.accept(response);
          }
        });
  }

  /** Returns whether a status request should only be sent with the user's token. */
  private boolean needsTokenForStatus() {
    return sender.credentials.mayUseCertificateAsUser()
        || (statusNeedsToken && sender.credentials.hasUser());
  }

  /**
   * Sends a status probe, unless one is in flight. Any response from etcd shows that the member is
   * alive.
   */
  public void status() {
    if (isStatusInFlight || !connection.isOpen()) {
      return;
    }
    isStatusInFlight = true;
    long start = health.clock().nanoTime();
    identify(
        health.limits().fallbackDisconnect(),
        (report, status) -> {
          isStatusInFlight = false;
          if (report != null) {
            complete(report);
          } else if (FailureReason.isProxyError(status)) {
            member.onProxyError(status, start);
          }
        });
  }

  /**
   * Asks the member who the leader is. If the status is known to need a token, the prober skips the
   * request for the member's identity. The exception is a learner, which is identified again
   * because it may have been promoted.
   */
  public void leader() {
    if (identity != null && !identity.isLearner() && needsTokenForStatus()) {
      complete(identity);
    } else {
      status();
    }
  }

  /**
   * Like {@link #leader}, but also starts a login if the status needs a token and the client has
   * none.
   */
  void statusWithLogin() {
    if (needsTokenForStatus()) {
      sender.timers.scheduler().execute(sender.credentials::logInUnlessLoggedIn);
    }
    leader();
  }

  /**
   * Passes a report to the member. If the report is partial, first requests the full status with
   * the user's token, and falls back to the partial report if that request fails.
   *
   * <p>A timeout of that request proves nothing about the member, because a lagging member responds
   * only after it has applied the login that created the token.
   */
  public void complete(MemberReport report) {
    if (report.hasLeaderInfo()) {
      member.onReport(report);
    } else if (!isStatusWithTokenInFlight && !connection.isEnded()) {
      identity = report;
      isStatusWithTokenInFlight = true;
      requestStatusWithToken(
          whole -> {
            isStatusWithTokenInFlight = false;
            member.onReport(whole == null ? report : whole);
          });
    }
  }

  /**
   * Allows a status probe with the new token, even if a probe with the old token is still in
   * flight.
   */
  public void tokenChanged() {
    isStatusWithTokenInFlight &= sender.token() == tokenInFlight;
  }

  private void requestStatusWithToken(Consumer<@Nullable MemberReport> then) {
    Token token = sender.token();
    tokenInFlight = token;
    if (token == null) {
      sender.timers.context().execute(() -> then.accept(null));
      return;
    }
    Duration wait = token.timeToReach(connection.member());
    if (wait.isZero()) {
      requestStatus(
          token, Limits.FALLBACK_TIMEOUT, response -> then.accept(MemberReport.of(response)));
    } else {
      sender.timers.schedule(() -> requestStatusWithToken(then), wait);
    }
  }

  private void requestStatus(@Nullable Token token, long timeout, Consumer<ProbeResponse<?>> then) {
    statusRequestedAt = health.clock().nanoTime();
    sender.send(
        ProbeRequest.STATUS,
        token,
        timeout,
        response -> {
          lastStatusToken = response.message() == null ? null : token;
          if (token != null && response.code() == Code.PERMISSION_DENIED) {
            member.onStatusDenied();
          }
          then.accept(response);
        });
  }

  /**
   * Requests the member list.
   *
   * @param then receives the list, or {@link MemberRoster#UNKNOWN} if the member will not provide
   *     it. Not called after a temporary failure, when a login or a later request may still get the
   *     list
   */
  public void roster(Consumer<MemberRoster> then) {
    boolean needsToken = rosterNeedsToken || sender.credentials.mayUseCertificateAsUser();
    Token token = needsToken ? sender.token() : null;
    if (token != null || !needsToken) {
      sender.send(
          ProbeRequest.memberList(),
          token,
          ProbeLimits.MAX_TIMEOUT,
          response -> rosterEnded(response, needsToken, then));
    }
  }

  private void rosterEnded(
      ProbeResponse<MemberListResponse> response, boolean hadToken, Consumer<MemberRoster> then) {
    MemberListResponse list = response.message();
    Code code = response.code();
    if (list != null) {
      then.accept(new MemberRoster(list.getMembersList()));
    } else if (response.isAuthRefusal() && !hadToken && sender.credentials.hasUser()) {
      rosterNeedsToken = true;
      roster(then);
    } else if (code == Code.NOT_SUPPORTED_FOR_LEARNER
        || code == Code.UNIMPLEMENTED
        || response.isTooLarge()
        || (response.isAuthRefusal() && !(hadToken && TokenRejection.isTokenRejected(code)))) {
      then.accept(MemberRoster.UNKNOWN);
    }
  }

  /**
   * Sends a gRPC health check, to find out whether the member's process still responds while a
   * status probe is overdue.
   */
  void healthCheck() {
    health.liveness().healthCheckStarted();
    sender.send(
        ProbeRequest.HEALTH_CHECK,
        null,
        health.limits().fallbackDisconnect(),
        response -> {
          if (response.message() != null) {
            health.liveness().healthAnswered(response.message().getValue() == SERVING);
          }
        });
  }

  /**
   * Measures the round-trip time with a request that the member answers or rejects without
   * contacting its peers.
   */
  public void roundTrip() {
    ProbeRequest<?, ?> request =
        needsTokenForStatus() ? ProbeRequest.EMPTY_TXN_WITH_LEADER : ProbeRequest.STATUS;
    sender.sendTimed(request, null, ProbeLimits.MIN_TIMEOUT, response -> {});
  }
}
