package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.internal.TokenRefusal;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Limits.ProbeLimits;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.wire.MemberListResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the member of one connection what it can answer alone: who it is, who leads, and whether it
 * runs. At most one request for its status is in flight, so callers may ask as often as they like.
 * Runs in gRPC's synchronization context.
 */
public final class MemberProber {
  /** Is notified of the responses to requests for the status. */
  public interface StatusListener {
    /** Called with each status, or with as much of it as the member reveals. */
    default void onReport(MemberReport report) {}

    /** Called when etcd does not let the user read the status. A partial report follows. */
    default void onStatusDenied() {}

    /** Called when a proxy has answered for the member, to a request that began at this time. */
    default void onProxyError(Status status, long startNanos) {}
  }

  private static final int SERVING = 1; // in the reply to a health check

  private final ProbeSender sender;
  private final EndpointConnection connection;
  private final MemberHealth health;

  private StatusListener listener = new StatusListener() {};
  private @Nullable MemberReport identity; // the latest report that needed a token to be whole
  private boolean isStatusInFlight;
  private boolean isStatusWithTokenInFlight;
  private boolean rosterNeedsToken;
  private boolean statusNeedsToken;
  private @Nullable Token lastStatusToken; // null unless that has succeeded

  /** Creates a prober without a listener. */
  public MemberProber(ProbeSender sender) {
    this.sender = sender;
    this.connection = sender.connection;
    this.health = connection.health();
  }

  public void setListener(StatusListener given) {
    listener = given;
  }

  /**
   * Asks the member who it is. With authentication enabled, newer versions reveal only their
   * identity without a token.
   *
   * @param then receives the report, or null, and the status of the call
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
            withoutStatus.run(); // or the member would be used without a check of its cluster ID
          } else {
            report.accept(response);
          }
        });
  }

  /** Returns whether a status request without the user's token would be in vain. */
  private boolean needsTokenForStatus() {
    return sender.credentials.mayNameUnknownUser()
        || (statusNeedsToken && sender.credentials.hasUser());
  }

  /** Requests the status of the member. Any response of etcd shows that it is alive. */
  public void status() {
    if (isStatusInFlight || !connection.isOpen()) {
      return;
    }
    isStatusInFlight = true;
    long start = health.clock().nanoTime();
    identify(
        health.limits().loneDisconnect(),
        (report, status) -> {
          isStatusInFlight = false;
          if (report != null) {
            complete(report);
          } else if (FailureReason.isProxyError(status)) {
            listener.onProxyError(status, start);
          }
        });
  }

  /**
   * Asks the member for its leader. Where that needs a token, no other request is sent first,
   * unless the member was a learner and may have been promoted.
   */
  public void leader() {
    if (identity != null && !identity.isLearner() && needsTokenForStatus()) {
      complete(identity);
    } else {
      status();
    }
  }

  /** As {@link #leader}, and also logs in if the status needs a token and there is none. */
  public void statusWithLogin() {
    if (needsTokenForStatus()) {
      sender.timers.scheduler().execute(sender.credentials::logInUnlessLoggedIn);
    }
    leader();
  }

  /**
   * Reports the whole status if the user's token gets it, and otherwise only {@code report}. A
   * member that lags behind responds only once it has received the token, so a timeout proves
   * nothing.
   */
  public void complete(MemberReport report) {
    if (report.hasLeaderInfo()) {
      listener.onReport(report);
    } else if (!isStatusWithTokenInFlight && !connection.isEnded()) {
      identity = report;
      isStatusWithTokenInFlight = true;
      requestStatusWithToken(
          whole -> {
            isStatusWithTokenInFlight = false;
            listener.onReport(whole == null ? report : whole);
          });
    }
  }

  /** Lets a probe with the new token start, although one with the old token is in flight. */
  public void tokenChanged() {
    isStatusWithTokenInFlight = false;
  }

  private void requestStatusWithToken(Consumer<@Nullable MemberReport> then) {
    Token token = sender.token();
    if (token == null) {
      sender.timers.context().execute(() -> then.accept(null));
      return;
    }
    Duration wait = token.timeToReach(connection.member());
    if (wait.isZero()) {
      requestStatus(token, Limits.LONE_TIMEOUT, response -> then.accept(MemberReport.of(response)));
    } else {
      sender.timers.schedule(() -> requestStatusWithToken(then), wait);
    }
  }

  private void requestStatus(@Nullable Token token, long timeout, Consumer<ProbeResponse<?>> then) {
    sender.send(
        ProbeRequest.STATUS,
        token,
        timeout,
        response -> {
          lastStatusToken = response.message() == null ? null : token;
          if (token != null && response.code() == Code.PERMISSION_DENIED) {
            listener.onStatusDenied();
          }
          then.accept(response);
        });
  }

  /**
   * Requests the member list.
   *
   * @param then is not called if the list may come later: after a login, or from another request
   */
  public void roster(Consumer<MemberRoster> then) {
    boolean needsToken = rosterNeedsToken || sender.credentials.mayNameUnknownUser();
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
        || (response.isAuthRefusal() && !(hadToken && TokenRefusal.isTokenRefused(code)))) {
      then.accept(MemberRoster.UNKNOWN);
    }
  }

  /** Checks whether the process of the member responds, although its status is late. */
  public void healthCheck() {
    health.signs().healthCheckStarted();
    sender.send(
        ProbeRequest.HEALTH_CHECK,
        null,
        health.limits().loneDisconnect(),
        response -> {
          if (response.message() != null) {
            health.signs().healthAnswered(response.message().getValue() == SERVING);
          }
        });
  }

  /** Measures the round trip with a request that the member answers, or refuses, by itself. */
  public void roundTrip() {
    ProbeRequest<?, ?> request =
        needsTokenForStatus() ? ProbeRequest.EMPTY_TXN_WITH_LEADER : ProbeRequest.STATUS;
    sender.sendTimed(request, null, ProbeLimits.MIN_TIMEOUT, response -> {});
  }
}
