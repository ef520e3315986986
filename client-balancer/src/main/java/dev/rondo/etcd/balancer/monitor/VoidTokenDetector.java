package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import io.grpc.Status;
import java.time.Duration;

/**
 * Has the token of unanswered requests checked, and evicts those whose token is from before a
 * restore. etcd would never answer them.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class VoidTokenDetector {
  private static final Duration LATE = Duration.ofMillis(500);
  private static final Status VOID =
      Status.UNAVAILABLE.withDescription(
          "etcd does not answer requests with this token, which seems to be from before a restore");

  private VoidTokenDetector() {}

  static void check(MonitoredConnection member) {
    EndpointConnection connection = member.connection();
    long now = member.health().context().clock().nanoTime();
    for (AttemptStream attempt : connection.attempts()) {
      Token token = attempt.attempt().token();
      if (token != null
          && attempt.mayWaitForToken()
          && now - attempt.startNanos() >= LATE.toNanos()) {
        connection.doubt(token);
        if (token.isVoid()) {
          attempt.evict(VOID);
        }
      }
    }
    Token doubted = connection.takeDoubtedToken();
    if (doubted != null) {
      member.prober().token(doubted);
    }
  }
}
