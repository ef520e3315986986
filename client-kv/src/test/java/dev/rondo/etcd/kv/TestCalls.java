package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.balancer.internal.time.ExecutorScheduler;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.testing.FakeTime;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Calls without a connection, which are the same on all threads. Tests override what they need. */
public abstract class TestCalls implements Calls {
  private final RestoreDetector history = new RestoreDetector();
  private final FakeTime stillTime = new FakeTime();
  private final Scheduler scheduler =
      new ExecutorScheduler(stillTime, stillTime::nanoTime, new Random(1));

  @Override
  public CallSettings settings() {
    return CallSettings.DEFAULT;
  }

  @Override
  public Calls with(CallSettings settings) {
    return this;
  }

  @Override
  public Calls async() {
    return this;
  }

  @Override
  public Calls background() {
    return this;
  }

  @Override
  public Executor completion() {
    return executor();
  }

  @Override
  public RestoreDetector history() {
    return history;
  }

  @Override
  public Calls at(Endpoint endpoint) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Calls avoiding(Set<Endpoint> endpoints) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <Q, R> RpcStream<Q> open(Rpc<Q, R> rpc, Executor executor, StreamListener<R> listener) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <S> S shared(Class<S> type, Supplier<S> make) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Scheduler scheduler() {
    return scheduler;
  }

  @Override
  public Executor executor() {
    throw new UnsupportedOperationException();
  }
}
