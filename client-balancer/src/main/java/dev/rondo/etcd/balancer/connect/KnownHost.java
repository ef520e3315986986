package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the host of one endpoint, remembers its last known addresses, and records whether DNS is
 * failing for it. All callers share the lookup that is in flight, so a silent DNS server blocks at
 * most one thread for each endpoint. Thread-safe.
 *
 * <p>Each answer replaces the addresses. An empty answer, or the answer that the name does not
 * exist (NXDOMAIN), clears them, because the host has then given up its addresses. Any other
 * failure keeps them.
 */
public final class KnownHost {
  /** How long a lookup may be unanswered before DNS is reported as failing. */
  public static final Duration FAILING_AFTER = Duration.ofSeconds(3);

  /**
   * The delay before a failed lookup is repeated in the background. Without these lookups, an
   * endpoint that is connected would never notice the end of the outage.
   */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  /** Makes the actual lookups. */
  public interface Resolver {
    /** Starts a lookup without blocking, and completes {@code result} with its outcome. */
    void resolve(Endpoint endpoint, CompletableFuture<List<SocketAddress>> result);
  }

  private final Endpoint endpoint;
  private final Resolver resolver;
  private final Scheduler scheduler;
  private final DnsOutageLog outages;
  private final List<Consumer<LookupResult>> users = new CopyOnWriteArrayList<>();

  // The following fields are guarded by this. The volatile fields may be read without the lock.
  private final List<CompletableFuture<LookupResult>> waiting = new ArrayList<>();
  private CompletableFuture<List<SocketAddress>> latest =
      CompletableFuture.completedFuture(List.of());
  private long latestStartedAt;
  private @Nullable Timer timer; // reports a silent lookup, or repeats a failed lookup
  private boolean wasResolved;
  private volatile List<SocketAddress> addresses = List.of();
  private volatile @Nullable String problem;

  KnownHost(Endpoint endpoint, Resolver resolver, Scheduler scheduler, DnsOutageLog outages) {
    this.endpoint = endpoint;
    this.resolver = resolver;
    this.scheduler = scheduler;
    this.outages = outages;
  }

  /**
   * Marks the host as in use. Problems are recorded, and failed lookups are repeated, only while
   * the host has a user.
   *
   * @param onResult receives the result of every lookup, on any thread
   */
  public void addUser(Consumer<LookupResult> onResult) {
    users.add(onResult);
  }

  /** Removes a user. The addresses are kept. */
  public synchronized void removeUser(Consumer<LookupResult> onResult) {
    users.remove(onResult);
    if (!isInUse()) {
      problem = null;
      outages.remove(this);
    }
  }

  boolean isInUse() {
    return !users.isEmpty();
  }

  /** Returns the last known addresses; empty if there are none. */
  public List<SocketAddress> addresses() {
    return addresses;
  }

  /** Returns a clause that says that DNS is slow or failing for this host, if that is the case. */
  public Optional<String> problem() {
    return Optional.ofNullable(problem);
  }

  /** Returns how long the lookup in flight has been unanswered; zero if there is no such lookup. */
  public synchronized Duration unansweredFor() {
    return latest.isDone() ? Duration.ZERO : scheduler.since(latestStartedAt);
  }

  /** Records that a caller has stopped waiting for the lookup in flight. */
  public synchronized void reportSlow() {
    if (problem == null && !latest.isDone()) {
      problem = "DNS is slow for " + endpoint.host();
    }
  }

  /**
   * Returns the result of the lookup in flight, or of a new lookup. A caller that no longer needs
   * the result cancels the future, which does not stop the lookup.
   */
  public CompletableFuture<LookupResult> lookUp() {
    var result = new CompletableFuture<LookupResult>();
    synchronized (this) {
      waiting.removeIf(CompletableFuture::isDone);
      waiting.add(result);
    }
    refresh();
    return result;
  }

  /** Starts a lookup, unless a lookup is in flight. */
  public void refresh() {
    var lookup = new CompletableFuture<List<SocketAddress>>();
    long now = scheduler.nanoTime();
    var unused =
        lookup.whenComplete(
            (found, failure) ->
                ended(new LookupResult(now, found == null ? List.of() : found, failure)));
    synchronized (this) {
      if (!latest.isDone()) {
        return;
      }
      latest = lookup;
      latestStartedAt = now;
    }
    try {
      resolver.resolve(endpoint, lookup);
    } catch (RuntimeException | Error e) { // an unfinished lookup would prevent all later ones
      lookup.completeExceptionally(e);
    }
    synchronized (this) {
      if (!lookup.isDone()) {
        schedule(FAILING_AFTER, () -> checkSilence(lookup));
      }
    }
  }

  /** Logs nothing, because the lookup may still succeed, for example in the JDK's resolver. */
  private synchronized void checkSilence(CompletableFuture<?> lookup) {
    if (!lookup.isDone()) {
      failing("no answer within " + DurationText.of(FAILING_AFTER));
    }
  }

  private void ended(LookupResult result) {
    List<CompletableFuture<LookupResult>> callers;
    synchronized (this) {
      waiting.removeIf(CompletableFuture::isDone);
      callers = List.copyOf(waiting);
      if (result.isAnswer()) {
        answered(result.addresses());
      } else if (wasResolved || HostLookup.mayBlock(endpoint)) { // not a malformed IP address
        failed(result.failure());
      }
    }
    callers.forEach(caller -> caller.complete(result));
    users.forEach(user -> user.accept(result));
  }

  private void answered(List<SocketAddress> found) {
    wasResolved |= !found.isEmpty();
    addresses = found;
    problem = null;
    Timer.stop(timer);
    outages.answered(this);
  }

  private void failed(@Nullable Throwable failure) {
    if (failure instanceof UnknownHostException unknown) {
      String reason = HostLookup.dnsFailure(unknown);
      failing(reason);
      if (wasResolved && isInUse()) {
        outages.failed(this, endpoint.host(), reason);
      }
    }
    schedule(RETRY_DELAY, this::retry);
  }

  private void failing(String reason) {
    if (isInUse()) {
      problem = "DNS is failing for " + endpoint.host() + " (" + reason + ")";
    }
  }

  private void retry() {
    if (isInUse()) {
      refresh();
    }
  }

  private void schedule(Duration delay, Runnable task) {
    Timer.stop(timer);
    timer = scheduler.after(delay, task);
  }
}
