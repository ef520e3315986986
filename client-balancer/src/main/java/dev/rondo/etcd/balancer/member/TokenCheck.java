package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.Limits.LoginLimits;
import dev.rondo.etcd.balancer.health.Limits.ProbeLimits;
import dev.rondo.etcd.balancer.health.TimedProbe.ProbeResult;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects an authentication token that no longer works, either because a restarted member has
 * forgotten it, or because it was issued before etcd was restored from a backup.
 *
 * <p>etcd's simple tokens end with a Raft log index, and a member validates a token only after it
 * has applied that index. A restore starts a new log, so requests with an old token hang instead of
 * being rejected.
 *
 * <p>The check relies on this fact: a member that has answered a linearizable read has applied the
 * index of every token that its cluster issued before that read. Each round of the check sends a
 * request with the token. If that request is overdue, the check sends the same request without the
 * token, and then a linearizable read. If several rounds complete while no request with the token
 * is answered, the token is discarded.
 *
 * <p>A network partition or an overload also delays the request without the token. The check then
 * does not get as far as the read, whose rejection etcd may log.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class TokenCheck {
  private final ProbeSender sender;
  private final ContextTimers timers;
  private @Nullable Run running;
  private long nextAt;

  TokenCheck(ProbeSender sender) {
    this.sender = sender;
    this.timers = sender.timers;
    this.nextAt = timers.scheduler().nanoTime();
  }

  /**
   * Sends the token to a newly connected member, to find out before a call does whether the member
   * has restarted and forgotten the token. Only simple tokens need this.
   *
   * @param needsRequest false if a status probe with the token is going to be sent anyway
   */
  void introduce(boolean needsRequest) {
    Token token = sender.token();
    if (token == null || !token.isSimple()) {
      return;
    }
    token.connectedTo(sender.connection.member());
    if (needsRequest && !token.isYoung()) {
      sender.send(ProbeRequest.EMPTY_TXN, token, Limits.FALLBACK_TIMEOUT, response -> {});
    }
  }

  /**
   * Starts checking whether this token makes requests hang, unless a check is running or has just
   * finished.
   */
  void start(Token token) {
    if (!sender.credentials.isDiscarded(token)
        && running == null
        && timers.scheduler().nanoTime() - nextAt >= 0) {
      running = new Run(token);
      running.round(1);
    }
  }

  private final class Run {
    private final Token token;

    Run(Token token) {
      this.token = token;
    }

    void round(int number) {
      send(
          ProbeRequest.EMPTY_TXN,
          token,
          response -> {
            if (response.result() == ProbeResult.ANSWERED) {
              token.setHanging(false);
            }
            end();
          });
      timers.schedule(() -> overtake(number), ProbeLimits.TOKEN_HEAD_START);
    }

    private void overtake(int number) {
      send(
          ProbeRequest.EMPTY_TXN,
          null,
          twin -> {
            if (twin.message() == null) {
              end();
            } else if (number < ProbeLimits.TOKEN_ROUNDS) {
              read(number);
            } else {
              sender.credentials.discard(token);
              end();
            }
          });
    }

    private void read(int number) {
      send(
          ProbeRequest.READ,
          null,
          response -> {
            if (response.result() == ProbeResult.ANSWERED) {
              round(number + 1);
            } else { // retry, because a restored cluster has no leader at first
              timers.schedule(() -> read(number), ProbeLimits.TOKEN_HEAD_START);
            }
          });
    }

    private void end() {
      running = null;
      nextAt = timers.scheduler().nanoTime() + LoginLimits.PROBE_PAUSE;
    }

    /** Sends a request. Once this run has ended, sends nothing and ignores late responses. */
    private void send(
        ProbeRequest<?, ?> request, @Nullable Token sent, Consumer<ProbeResponse<?>> then) {
      if (equals(running)) {
        sender.send(
            request,
            sent,
            ProbeLimits.MAX_TIMEOUT,
            response -> {
              if (equals(running)) {
                then.accept(response);
              }
            });
      }
    }
  }
}
