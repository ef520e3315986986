package dev.rondo.etcd.kv;

import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.simulation.FakeCalls;
import dev.rondo.etcd.testing.FakeTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A fake that completes each call synchronously, and records which RPCs were called. */
final class FakeKvCalls extends FakeCalls {
  private final Function<Object, Object> server;
  final List<Rpc<?, ?>> called = new ArrayList<>();

  /** Creates a fake that uses {@code server} to turn each request into its response. */
  FakeKvCalls(Function<Object, Object> server) {
    this(server, new FakeTime());
  }

  private FakeKvCalls(Function<Object, Object> server, FakeTime still) {
    super(new ExecutorScheduler(still, still::nanoTime, new Random(1)), List.of());
    this.server = server;
  }

  @Override
  @SuppressWarnings("unchecked") // the server returns the response type that matches the request
  public <Q, R, T> CompletableFuture<T> call(
      Rpc<Q, R> rpc, Q request, Function<? super R, ? extends T> result) {
    called.add(rpc);
    try {
      return CompletableFuture.completedFuture(result.apply((R) server.apply(request)));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
