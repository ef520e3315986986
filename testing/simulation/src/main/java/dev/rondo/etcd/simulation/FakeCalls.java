package dev.rondo.etcd.simulation;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.DamageReports;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Calls without a connection, for tests that script single responses, even those that no {@link
 * SimulatedCluster} sends. A subclass plays the server in {@link #call} or {@link #open}.
 *
 * <p>Derived calls are this same object, unless a subclass tells them apart. What the client hands
 * to the application's executor waits for {@link #runUsers}.
 */
public abstract class FakeCalls implements Calls {
  private final Scheduler scheduler;
  private final RestoreDetector history = new RestoreDetector();
  private final DamageReports damage = new DamageReports();
  private final Map<Class<?>, Object> shared = new LinkedHashMap<>();
  private final Deque<Runnable> forUsers = new ArrayDeque<>();
  private CallSettings settings = CallSettings.DEFAULT;
  private List<Endpoint> endpoints;
  private Set<MemberKey> avoided = Set.of();

  /** Creates calls to these endpoints. */
  protected FakeCalls(Scheduler scheduler, List<Endpoint> endpoints) {
    this.scheduler = scheduler;
    this.endpoints = List.copyOf(endpoints);
  }

  /** Replaces the settings. */
  public final void settings(CallSettings other) {
    settings = other;
  }

  @Override
  public final CallSettings settings() {
    return settings;
  }

  /** Replaces the endpoints. */
  public void endpoints(List<Endpoint> others) {
    endpoints = List.copyOf(others);
  }

  /** Returns where the next stream goes: to the first endpoint that is not avoided, if any. */
  protected final Endpoint nextEndpoint() {
    return endpoints.stream()
        .filter(each -> !avoided.contains(MemberKey.unidentified(each)))
        .findFirst()
        .orElse(endpoints.get(0));
  }

  /** Runs what was handed to the application's executor, the last first, as many threads might. */
  public final void runUsers() {
    while (hasUserTasks()) {
      forUsers.removeLast().run();
    }
  }

  /** Returns whether {@link #runUsers} would run anything. */
  public final boolean hasUserTasks() {
    return !forUsers.isEmpty();
  }

  /** Closes what the clients share, as a connection does. */
  public final void close() throws Exception {
    for (Object one : List.copyOf(shared.values())) {
      if (one instanceof AutoCloseable closeable) {
        closeable.close();
      }
    }
  }

  @Override
  public <Q, R, T> CompletableFuture<T> call(
      Rpc<Q, R> rpc, Q request, Function<? super R, ? extends T> result) {
    throw new UnsupportedOperationException("no response to " + rpc.operation());
  }

  @Override
  public <Q, R> RpcStream<Q> open(Rpc<Q, R> rpc, Executor executor, StreamListener<R> listener) {
    throw new UnsupportedOperationException("no stream for " + rpc.operation());
  }

  @Override
  public Calls with(CallSettings other) {
    return this;
  }

  @Override
  public final Calls async() {
    return this;
  }

  @Override
  public final Calls background() {
    return this;
  }

  @Override
  public Calls at(MemberId member) {
    throw new UnsupportedOperationException("these members have no ids");
  }

  @Override
  public Calls at(Endpoint endpoint) {
    if (!endpoints.contains(endpoint)) {
      throw new IllegalArgumentException(endpoint + " is none of " + endpoints);
    }
    return this;
  }

  @Override
  public final Calls avoiding(Set<MemberKey> failed) {
    avoided = Set.copyOf(failed);
    return this;
  }

  @Override
  public final Optional<MemberKey> leader() {
    return Optional.empty();
  }

  @Override
  public final <S> S shared(Class<S> type, Supplier<S> make) {
    return type.cast(shared.computeIfAbsent(type, absent -> make.get()));
  }

  @Override
  public final DamageReports damage() {
    return damage;
  }

  @Override
  public final RestoreDetector history() {
    return history;
  }

  @Override
  public final Scheduler scheduler() {
    return scheduler;
  }

  @Override
  public Executor executor() {
    return forUsers::add;
  }

  @Override
  public Executor completion() {
    return executor();
  }
}
