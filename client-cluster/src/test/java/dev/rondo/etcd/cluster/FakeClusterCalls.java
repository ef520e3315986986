package dev.rondo.etcd.cluster;

import com.google.protobuf.Message;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.simulation.FakeCalls;
import dev.rondo.etcd.testing.FakeTime;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * A fake that answers calls from scripts and records them. For streams, the test itself acts as the
 * server, through {@link FakeStream}.
 */
public final class FakeClusterCalls extends FakeCalls {
  /** A recorded call. */
  public record Made(
      Rpc<?, ?> rpc, Message request, Optional<Endpoint> endpoint, CallSettings settings) {
    public <Q extends Message> Q request(Class<Q> type) {
      return type.cast(request);
    }
  }

  /**
   * Answers one call, immediately or later. The endpoint is empty unless the call is pinned to one.
   */
  public interface CallScript<Q, R> {
    CompletableFuture<R> answer(Optional<Endpoint> endpoint, Q request);
  }

  /** The state that this fake shares with the copies that {@code with} and {@code at} return. */
  private record Shared(
      List<Endpoint> endpoints,
      FakeTime time,
      Map<String, CallScript<?, ?>> scripts,
      List<Made> made,
      List<FakeStream<?, ?>> streams) {}

  private final Shared shared;
  private final Optional<Endpoint> pin;

  public FakeClusterCalls(Endpoint... endpoints) {
    this(
        new Shared(
            List.of(endpoints),
            new FakeTime(),
            new ConcurrentHashMap<>(),
            new CopyOnWriteArrayList<>(),
            new CopyOnWriteArrayList<>()),
        CallSettings.DEFAULT,
        Optional.empty());
  }

  private FakeClusterCalls(Shared shared, CallSettings settings, Optional<Endpoint> pin) {
    super(new ExecutorScheduler(shared.time, shared.time::nanoTime, () -> 0), shared.endpoints);
    settings(settings);
    this.shared = shared;
    this.pin = pin;
  }

  public <Q, R> void on(MethodDescriptor<Q, R> method, CallScript<Q, R> callScript) {
    shared.scripts.put(method.getFullMethodName(), callScript);
  }

  public <Q, R> void reply(MethodDescriptor<Q, R> method, R answer) {
    on(method, (endpoint, request) -> CompletableFuture.completedFuture(answer));
  }

  /** The calls made so far, the oldest first. */
  public List<Made> made() {
    return shared.made;
  }

  public Made last() {
    return shared.made.get(shared.made.size() - 1);
  }

  @SuppressWarnings("unchecked")
  public // the test knows the message types of the stream that it has opened
  <Q, R> FakeStream<Q, R> stream() {
    return (FakeStream<Q, R>) shared.streams.get(shared.streams.size() - 1);
  }

  public boolean hasStream() {
    return !shared.streams.isEmpty();
  }

  /** Returns the fake time, which serves as both the scheduler and the executor. */
  public FakeTime time() {
    return shared.time;
  }

  @Override
  public Calls with(CallSettings settings) {
    return new FakeClusterCalls(shared, settings, pin);
  }

  @Override
  public Executor completion() {
    return Runnable::run;
  }

  @Override
  public Calls at(Endpoint endpoint) {
    super.at(endpoint); // throws if the endpoint is unknown
    return new FakeClusterCalls(shared, settings(), Optional.of(endpoint));
  }

  @Override
  @SuppressWarnings("unchecked") // scripts are kept under the name of their method
  public <Q, R, T> CompletableFuture<T> call(
      Rpc<Q, R> rpc, Q request, Function<? super R, ? extends T> result) {
    shared.made.add(new Made(rpc, (Message) request, pin, settings()));
    var callScript = (CallScript<Q, R>) shared.scripts.get(rpc.method().getFullMethodName());
    var answer = callScript.answer(pin, request);
    CompletableFuture<T> call =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean mayInterruptIfRunning) {
            answer.cancel(true);
            return super.cancel(mayInterruptIfRunning);
          }
        };
    var unused =
        answer.whenComplete(
            (response, failure) -> {
              if (failure == null) {
                call.complete(result.apply(response));
              } else {
                call.completeExceptionally(failure);
              }
            });
    return call;
  }

  @Override
  public <Q, R> RpcStream<Q> open(Rpc<Q, R> rpc, Executor executor, StreamListener<R> listener) {
    var stream = new FakeStream<>(rpc, pin, executor, listener);
    shared.streams.add(stream);
    return stream;
  }

  @Override
  public Executor executor() {
    return shared.time;
  }
}
