package dev.rondo.etcd.kv;

import dev.rondo.etcd.balancer.internal.Rpc;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Answers each call before it returns, and keeps the RPCs that were called. */
final class FakeKvCalls extends TestCalls {
  private final Function<Object, Object> server;
  private final Map<Class<?>, Object> shared = new HashMap<>();
  final List<Rpc<?, ?>> called = new ArrayList<>();

  /** Makes calls that {@code server} answers, which turns a request into its response. */
  FakeKvCalls(Function<Object, Object> server) {
    this.server = server;
  }

  @Override
  @SuppressWarnings("unchecked") // the server answers with what belongs to the request
  public <Q, R, T> CompletableFuture<T> call(
      Rpc<Q, R> rpc, Q request, Function<? super R, ? extends T> result) {
    called.add(rpc);
    try {
      return CompletableFuture.completedFuture(result.apply((R) server.apply(request)));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public <S> S shared(Class<S> type, Supplier<S> make) {
    return type.cast(shared.computeIfAbsent(type, absent -> make.get()));
  }
}
