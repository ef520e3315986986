package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Limits.LoginLimits;
import dev.rondo.etcd.balancer.limits.Limits.ProbeLimits;
import dev.rondo.etcd.balancer.login.Token;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a member has forgotten the token, or whether that is from before a restore.
 * etcd judges a simple token only once it has applied the index at its end. A restore begins the
 * log anew, so requests with an old token wait for good.
 *
 * <p>A member that has answered a linearizable read has applied the index of every earlier token of
 * its cluster. So each round sends a request with the token. If that is late, the same request
 * follows without the token, and then such a read. The token is void if several rounds get through
 * while no request with it does. A cut or an overload holds up all of them alike, and so causes no
 * read, whose refusal etcd may log.
 *
 * <p>Runs in gRPC's synchronization context.
 */
public final class TokenCheck {
  private final ProbeSender sender;
  private final ContextTimers timers;
  private @Nullable Run running;
  private long nextAt;

  public TokenCheck(ProbeSender sender) {
    this.sender = sender;
    this.timers = sender.timers;
    this.nextAt = timers.scheduler().nanoTime();
  }

  /**
   * Shows the token to a member that was just connected, before a call does.
   *
   * @param needsRequest false if the request for its status will do that
   */
  public void introduce(boolean needsRequest) {
    Token token = sender.token();
    if (token == null || !token.isSimple()) {
      return;
    }
    token.connectedTo(sender.connection.member());
    if (needsRequest && !token.isYoung()) {
      sender.send(ProbeRequest.EMPTY_TXN, token, Limits.LONE_TIMEOUT, response -> {});
    }
  }

  /** Checks whether it is this token that makes requests wait, unless that was just done. */
  public void start(Token token) {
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
              token.setVoid(false);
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
            } else { // a restored cluster has no leader at first
              timers.schedule(() -> read(number), ProbeLimits.TOKEN_HEAD_START);
            }
          });
    }

    private void end() {
      running = null;
      nextAt = timers.scheduler().nanoTime() + LoginLimits.PROBE_PAUSE;
    }

    /** Nothing is sent, and no response counts, after the end of this run. */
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
