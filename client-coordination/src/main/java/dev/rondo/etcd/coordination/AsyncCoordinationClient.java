package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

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
    return Operations.open(
        "session", leases.async().keep(ttl), lease -> session(lease, margin), Session::discard);
  }

  private Session session(KeptLease lease, Duration margin) {
    try {
      return new Session(recipes.connection(), lease, margin, recipes.tasks());
    } catch (RuntimeException e) {
      lease.close(Duration.ZERO);
      throw e;
    }
  }

  /** Opens a group without blocking; see {@link CoordinationClient#group(String)}. */
  public CompletableFuture<Group> group(String name) {
    return group(name, recipes.sessions().ttl());
  }

  /** Opens a group without blocking; see {@link CoordinationClient#group(String, Duration)}. */
  public CompletableFuture<Group> group(String name, Duration ttl) {
    Recipes.checkTtl(ttl);
    return Operations.open(
        "group",
        recipes.kvForWatches().async().cache(Group.keys(name)),
        members -> new Group(members, leases, ttl),
        Group::close);
  }

  @Override
  public String toString() {
    return "AsyncCoordinationClient[ttl=" + DurationText.of(recipes.sessions().ttl()) + "]";
  }
}
