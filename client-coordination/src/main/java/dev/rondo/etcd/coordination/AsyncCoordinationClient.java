package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.observed.ObservedCall;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The operations of {@link CoordinationClient} that call the cluster, without blocking. Locks,
 * elections and counters are made without a call, and have methods such as {@link
 * Lock#acquireAsync}. Safe for use by many threads.
 *
 * <p>Futures complete on the executor of the call settings. Cancelling or completing a future
 * cancels its call, or closes what that has opened.
 */
public final class AsyncCoordinationClient {
  private final Recipes recipes;
  private final LeaseClient leases;

  AsyncCoordinationClient(Recipes recipes, LeaseClient leases) {
    this.recipes = recipes;
    this.leases = leases;
  }

  /** See {@link CoordinationClient#with(Consumer)}. */
  public AsyncCoordinationClient with(Consumer<CallSettings.Builder> changes) {
    Objects.requireNonNull(changes, "changes");
    return with(recipes.kv().settings().with(changes));
  }

  /** See {@link CoordinationClient#with(CallSettings)}. */
  public AsyncCoordinationClient with(CallSettings settings) {
    return new AsyncCoordinationClient(recipes.with(settings), leases.with(settings));
  }

  /** See {@link CoordinationClient#session(Duration)}. */
  public CompletableFuture<Session> session(Duration ttl) {
    return session(ttl, Session.margin(ttl));
  }

  /**
   * See {@link CoordinationClient#session(Duration, Duration)}. A margin that is too large for the
   * granted time to live fails the future.
   */
  public CompletableFuture<Session> session(Duration ttl, Duration margin) {
    Session.check(ttl, margin);
    return open(
        leases.async().keep(ttl),
        lease -> new Session(recipes.connection(), lease, margin, recipes.tasks()),
        lease -> lease.close(Duration.ZERO));
  }

  /** See {@link CoordinationClient#group(String)}. */
  public CompletableFuture<Group> group(String name) {
    return group(name, recipes.sessions().ttl());
  }

  /** See {@link CoordinationClient#group(String, Duration)}. */
  public CompletableFuture<Group> group(String name, Duration ttl) {
    Recipes.checkTtl(ttl);
    return open(
        recipes.kv().async().cache(Group.keys(name)),
        members -> new Group(members, leases, ttl),
        KeyCache::close);
  }

  /** Wraps what {@code call} opens, and closes that if the caller does not get it. */
  private <R, T> CompletableFuture<T> open(
      CompletableFuture<R> call, Function<R, T> wrap, Consumer<R> close) {
    // The call is observed by itself, and completes on the application's executor.
    return new Delivery<>(ObservedCall.NONE, call, wrap, close).start(Runnable::run);
  }

  @Override
  public String toString() {
    return "AsyncCoordinationClient[ttl=" + DurationText.of(recipes.sessions().ttl()) + "]";
  }
}
