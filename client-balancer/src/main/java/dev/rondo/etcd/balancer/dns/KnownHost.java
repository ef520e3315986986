package dev.rondo.etcd.balancer.dns;

import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the host of one endpoint, remembers its last known addresses, and records whether DNS is
 * failing for it. All callers share the lookup that is in flight, so a silent DNS server blocks at
 * most one thread for each endpoint. Thread-safe.
 *
 * <p>Each answer replaces the addresses. The answer that the name does not exist (NXDOMAIN) clears
 * them, because the host has then given up its addresses. Any other failure keeps them.
 */
public final class KnownHost {
  /** How long a lookup may be unanswered before DNS is reported as failing. */
  private static final Duration FAILING_AFTER = Duration.ofSeconds(3);

  /**
   * The delay before a failed lookup is repeated in the background. Without these lookups, an
   * endpoint that is connected would never notice the end of the outage.
   */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  /**
   * How long a result that came too late for its connection attempt is kept for the next attempt.
   * If DNS is always slower than the attempts, no attempt would otherwise get a result.
   */
  private static final Duration LATE_RESULT_LIFETIME = Duration.ofSeconds(1);

  /** Makes the actual lookups. */
  public interface Resolver {
    /** Starts a lookup without blocking, and completes {@code result} with its outcome. */
    void resolve(Endpoint endpoint, CompletableFuture<List<SocketAddress>> result);
  }

  private record LateResult(CompletableFuture<List<SocketAddress>> result, long arrivedAt) {}

  private final Endpoint endpoint;
  private final Resolver resolver;
  private final Scheduler scheduler;
  private final DnsOutageLog outages;
  private final List<Runnable> users = new CopyOnWriteArrayList<>();

  // The following fields are guarded by this. The volatile fields may be read without the lock.
  private final List<CompletableFuture<List<SocketAddress>>> waiting = new ArrayList<>();
  private CompletableFuture<List<SocketAddress>> latest =
      CompletableFuture.completedFuture(List.of());
  private @Nullable LateResult late;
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
   * Marks the host as in use. Outages are logged, and failed lookups are repeated, only while the
   * host has a user.
   *
   * @param onLateAnswer runs on any thread when an answer for which no caller was waiting any more
   *     has changed the {@link #addresses}
   */
  public void addUser(Runnable onLateAnswer) {
    users.add(onLateAnswer);
  }

  /** Removes a user. The addresses are kept. */
  public synchronized void removeUser(Runnable onLateAnswer) {
    users.remove(onLateAnswer);
    if (!isInUse()) {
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

  /** Removes one of the last known addresses. A later answer may add the address again. */
  public synchronized void forget(SocketAddress address) {
    addresses = addresses.stream().filter(each -> !each.equals(address)).toList();
  }

  /** Returns a clause that says that DNS is slow or failing for this host, if that is the case. */
  public Optional<String> problem() {
    return Optional.ofNullable(problem);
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
  public CompletableFuture<List<SocketAddress>> lookUp() {
    var result = new CompletableFuture<List<SocketAddress>>();
    synchronized (this) {
      LateResult kept = late;
      late = null;
      if (kept != null && scheduler.since(kept.arrivedAt()).compareTo(LATE_RESULT_LIFETIME) < 0) {
        return kept.result();
      }
      waiting.removeIf(CompletableFuture::isDone);
      waiting.add(result);
    }
    refresh();
    return result;
  }

  /** Starts a lookup, unless a lookup is in flight. */
  public void refresh() {
    var lookup = new CompletableFuture<List<SocketAddress>>();
    var unused = lookup.whenComplete((found, failure) -> ended(lookup, found, failure));
    synchronized (this) {
      if (!latest.isDone()) {
        return;
      }
      latest = lookup;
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

  private synchronized void checkSilence(CompletableFuture<?> lookup) {
    if (!lookup.isDone()) {
      failing("no answer within " + DurationText.of(FAILING_AFTER));
    }
  }

  private void ended(
      CompletableFuture<List<SocketAddress>> lookup,
      @Nullable List<SocketAddress> found,
      @Nullable Throwable failure) {
    List<CompletableFuture<List<SocketAddress>>> callers;
    boolean hasLateAddresses;
    synchronized (this) {
      waiting.removeIf(CompletableFuture::isDone);
      callers = List.copyOf(waiting);
      boolean isLate = callers.isEmpty() && problem != null;
      late = isLate ? new LateResult(lookup, scheduler.nanoTime()) : null;
      hasLateAddresses =
          isLate && found != null && !Set.copyOf(found).equals(Set.copyOf(addresses));
      record(found, failure);
    }
    for (CompletableFuture<List<SocketAddress>> caller : callers) {
      if (failure == null) {
        caller.complete(found);
      } else {
        caller.completeExceptionally(failure);
      }
    }
    if (hasLateAddresses) {
      users.forEach(Runnable::run);
    }
  }

  private void record(@Nullable List<SocketAddress> found, @Nullable Throwable failure) {
    if (found != null) {
      wasResolved = true;
      answered(found);
    } else if (failure instanceof UnknownHostException unknown) {
      if (HostLookup.isNoSuchName(unknown)) {
        answered(List.of());
      } else if (wasResolved || HostLookup.mayBlock(endpoint)) { // not a malformed IP address
        failing(HostLookup.dnsFailure(unknown));
      }
    }
    if (problem != null) {
      schedule(RETRY_DELAY, this::retry);
    }
  }

  private void answered(List<SocketAddress> found) {
    addresses = found;
    problem = null;
    Timer.stop(timer);
    outages.answered(this);
  }

  private void failing(String reason) {
    problem = "DNS is failing for " + endpoint.host() + " (" + reason + ")";
    if (wasResolved && isInUse()) {
      outages.failed(this, endpoint.host(), reason);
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
