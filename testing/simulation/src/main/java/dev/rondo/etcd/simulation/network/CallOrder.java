package dev.rondo.etcd.simulation.network;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/**
 * Ends the calls of one process in the order in which they began, when their connections break.
 * gRPC itself goes through its subchannels and streams in the order of their identity hash codes.
 */
public final class CallOrder implements ClientInterceptor {
  private final Map<Long, Runnable> ends = new TreeMap<>();
  private long calls;
  private boolean isHolding;

  /** Runs {@code breakConnections}, and only then tells the calls that it has ended. */
  void during(Runnable breakConnections) {
    isHolding = true;
    breakConnections.run();
    isHolding = false;
    List<Runnable> held = List.copyOf(ends.values());
    ends.clear();
    held.forEach(Runnable::run);
  }

  /** Returns whether connections are being broken, and so gRPC ends calls in no fixed order. */
  boolean isHolding() {
    return isHolding;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    long number = calls++;
    Executor own = Objects.requireNonNullElse(options.getExecutor(), Runnable::run);
    Executor inTurn =
        callbacks -> {
          if (isHolding) {
            ends.put(number, () -> own.execute(callbacks)); // one task has all callbacks of a call
          } else {
            own.execute(callbacks);
          }
        };
    return next.newCall(method, options.withExecutor(inTurn));
  }
}
