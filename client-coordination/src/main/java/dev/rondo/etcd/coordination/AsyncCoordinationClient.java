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
 * Opens sessions and groups without blocking. Get an instance from {@link
 * CoordinationClient#async}. Immutable and thread-safe.
 *
 * <p>Locks, elections and counters have no methods here, because creating them sends no request to
 * etcd. They have their own asynchronous methods, such as {@link Lock#acquireAsync}.
 *
 * <p>The returned futures complete on the executor of the call settings. If you cancel a future or
 * complete it yourself, the client cancels the call. If the call has already opened a session or a
 * group, the client closes it.
 */
public final class AsyncCoordinationClient {
  private final Recipes recipes;
  private final LeaseClient leases;

  AsyncCoordinationClient(Recipes recipes, LeaseClient leases) {
    this.recipes = recipes;
    this.leases = leases;
  }

  /**
   * Returns a client with modified call settings; see {@link CoordinationClient#with(Consumer)}.
   */
  public AsyncCoordinationClient with(Consumer<CallSettings.Builder> changes) {
    Objects.requireNonNull(changes, "changes");
    return with(recipes.kv().settings().with(changes));
  }

  /**
   * Returns a client with the given call settings; see {@link
   * CoordinationClient#with(CallSettings)}.
   */
  public AsyncCoordinationClient with(CallSettings settings) {
    return new AsyncCoordinationClient(recipes.with(settings), leases.with(settings));
  }

  /** Opens a session without blocking; see {@link CoordinationClient#session(Duration)}. */
  public CompletableFuture<Session> session(Duration ttl) {
    return session(ttl, Session.margin(ttl));
  }

  /**
   * Opens a session without blocking; see {@link CoordinationClient#session(Duration, Duration)}.
   * The future fails if {@code margin} is more than a third of the TTL that etcd grants.
   */
  public CompletableFuture<Session> session(Duration ttl, Duration margin) {
    Session.check(ttl, margin);
    return open(
        leases.async().keep(ttl),
        lease -> new Session(recipes.connection(), lease, margin, recipes.tasks()),
        lease -> lease.close(Duration.ZERO));
  }

  /** Opens a group without blocking; see {@link CoordinationClient#group(String)}. */
  public CompletableFuture<Group> group(String name) {
    return group(name, recipes.sessions().ttl());
  }

  /** Opens a group without blocking; see {@link CoordinationClient#group(String, Duration)}. */
  public CompletableFuture<Group> group(String name, Duration ttl) {
    Recipes.checkTtl(ttl);
    return open(
        recipes.kvForWatches().async().cache(Group.keys(name)),
        members -> new Group(members, leases, ttl),
        KeyCache::close);
  }

  /**
   * Returns a future for the resource that {@code call} opens, converted by {@code wrap}. Closes
   * the resource if it never reaches the caller.
   */
  private <R, T> CompletableFuture<T> open(
      CompletableFuture<R> call, Function<R, T> wrap, Consumer<R> close) {
    // The underlying call already reports to the call observers, and already completes on the
    // application's executor.
    return new Delivery<>(ObservedCall.NONE, call, wrap, close).start(Runnable::run);
  }

  @Override
  public String toString() {
    return "AsyncCoordinationClient[ttl=" + DurationText.of(recipes.sessions().ttl()) + "]";
  }
}
