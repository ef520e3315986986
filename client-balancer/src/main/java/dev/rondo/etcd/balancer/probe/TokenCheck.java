package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a token is from before a restore. etcd judges a simple token only once it has
 * applied the index at its end. A restore begins the log anew, so requests with an old token wait
 * for good.
 *
 * <p>A member that has answered a linearizable read has applied the index of every earlier token of
 * its cluster. So each round sends a request with the token. If that is late, the same request
 * follows without the token, and then such a read. The token is void if several rounds get through
 * while no request with it does. A cut or an overload holds up all of them alike, and so causes no
 * read, whose refusal etcd may log.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class TokenCheck {
  private static final int ROUNDS = 3;
  private static final Duration HEAD_START = Duration.ofMillis(300);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The least time between two checks. */
  private static final Duration PAUSE = Duration.ofSeconds(2);

  private final EndpointConnection connection;
  private final ProbeSender sender;
  private final ContextTimers timers;
  private @Nullable Run running;
  private long nextAt;

  TokenCheck(EndpointConnection connection, ProbeSender sender, ContextTimers timers) {
    this.connection = connection;
    this.sender = sender;
    this.timers = timers;
    this.nextAt = timers.scheduler().nanoTime();
  }

  /** Starts a check, unless one is under way or has just ended. */
  void start(Token token) {
    if (running == null && timers.scheduler().nanoTime() - nextAt >= 0) {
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
      sendEmptyTxn(
          token,
          response -> {
            if (response.result() == ProbeResult.ANSWERED) {
              token.setVoid(false);
            }
            end();
          });
      timers.schedule(() -> overtake(number), HEAD_START);
    }

    private void overtake(int number) {
      sendEmptyTxn(
          null,
          twin -> {
            if (twin.message() == null) {
              end();
            } else if (number < ROUNDS) {
              read(number);
            } else {
              sender.credentials().discard(token);
              end();
            }
          });
    }

    private void read(int number) {
      send(
          KVGrpc.getRangeMethod(),
          Rpcs.Kv.EMPTY_READ,
          Rpcs.Kv.GET.headers(),
          null,
          response -> {
            if (response.result() == ProbeResult.ANSWERED) {
              round(number + 1);
            } else { // a restored cluster has no leader at first
              timers.schedule(() -> read(number), HEAD_START);
            }
          });
    }

    private void end() {
      running = null;
      nextAt = timers.scheduler().nanoTime() + PAUSE.toNanos();
    }

    private void sendEmptyTxn(@Nullable Token sent, Consumer<ProbeResponse<TxnResponse>> then) {
      send(KVGrpc.getTxnMethod(), TxnRequest.getDefaultInstance(), new Metadata(), sent, then);
    }

    /** Nothing is sent, and no response counts, after the end of this run. */
    private <Q, R> void send(
        MethodDescriptor<Q, R> method,
        Q request,
        Metadata headers,
        @Nullable Token sent,
        Consumer<ProbeResponse<R>> then) {
      Consumer<ProbeResponse<R>> inContext =
          response ->
              timers
                  .context()
                  .execute(
                      () -> {
                        if (equals(running)) {
                          then.accept(response);
                        }
                      });
      if (equals(running)) {
        timers
            .scheduler()
            .execute(
                () -> sender.send(connection, method, request, headers, sent, TIMEOUT, inContext));
      }
    }
  }
}
