package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.health.Limits.ConnectLimits;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the host of one endpoint, remembers its last known addresses, and records whether DNS is
 * failing for it. All callers share the lookup that is in flight, so the JDK's resolver blocks at
 * most one thread for each endpoint. Thread-safe.
 *
 * <p>Each answer replaces the addresses. An empty answer, or the answer that the name does not
 * exist (NXDOMAIN), clears them, because the host has then given up its addresses. Any other
 * failure keeps them.
 */
final class KnownHost {
  private final Endpoint endpoint;
  private final ChannelContext channel;
  private final Scheduler scheduler;
  private final DnsOutageLog outages;
  private final List<Consumer<LookupResult>> users = new CopyOnWriteArrayList<>();

  // The following fields are guarded by this. The volatile fields may be read without the lock.
  private @Nullable Lookup inFlight;
  private @Nullable Timer watchdog; // runs until the latest lookup's result has been delivered
  private @Nullable Timer retry; // repeats a failed lookup
  private boolean wasResolved;
  private volatile List<SocketAddress> addresses = List.of();
  private volatile @Nullable String problem;

  KnownHost(Endpoint endpoint, ChannelContext channel, DnsOutageLog outages) {
    this.endpoint = endpoint;
    this.channel = channel;
    this.scheduler = channel.scheduler();
    this.outages = outages;
  }

  /**
   * Marks the host as in use. Problems are recorded, and failed lookups are repeated, only while
   * the host has a user.
   *
   * @param onResult receives the result of every lookup, on any thread, and on rare occasions twice
   */
  void addUser(Consumer<LookupResult> onResult) {
    users.add(onResult);
  }

  /** Removes a user. The addresses are kept. */
  synchronized void removeUser(Consumer<LookupResult> onResult) {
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
  List<SocketAddress> addresses() {
    return addresses;
  }

  /** Returns a clause that says that DNS is slow or failing for this host, if that is the case. */
  Optional<String> problem() {
    return Optional.ofNullable(problem);
  }

  /** Returns the nanoseconds for which the lookup in flight has been unanswered; 0 for none. */
  synchronized long unansweredFor() {
    return inFlight == null ? 0 : scheduler.nanoTime() - inFlight.startedAt;
  }

  /** Records that a caller has stopped waiting for the lookup in flight. */
  synchronized void reportSlow() {
    if (problem == null && inFlight != null) {
      problem = "DNS is slow for " + endpoint.host();
    }
  }

  /** Starts a lookup, unless a lookup is in flight. All users receive its result. */
  void refresh() {
    Lookup lookup;
    synchronized (this) {
      if (inFlight != null) {
        return;
      }
      lookup = new Lookup();
      Timer.stop(watchdog);
      Timer.stop(retry);
      watchdog = lookup.watchdog;
      inFlight = lookup;
    }
    lookup.start();
  }

  /** Records the result of a lookup. Returns false if the watchdog has given up on that lookup. */
  private synchronized boolean ended(Lookup lookup, LookupResult result) {
    if (lookup != inFlight) {
      return false;
    }
    if (result.isAnswer()) {
      answered(result.addresses());
    } else if (wasResolved || HostLookup.hasHostName(endpoint)) { // not a malformed IP address
      failed(result.failure());
    }
    inFlight = null;
    lookup.result = result;
    return true;
  }

  /** Logs nothing, because the lookup may still succeed, for example in the JDK's resolver. */
  private synchronized void reportSilent(Lookup lookup) {
    if (lookup == inFlight) {
      failing(
          "no answer within " + DurationText.of(Duration.ofNanos(ConnectLimits.DNS_FAILING_AFTER)));
    }
  }

  private void answered(List<SocketAddress> found) {
    wasResolved |= !found.isEmpty();
    addresses = found;
    problem = null;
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
    retry = scheduler.after(ConnectLimits.DNS_RETRY_DELAY, Runnable::run, this::retry);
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

  /**
   * One lookup. If the process lacks threads or memory, any step of the lookup may be lost,
   * including the delivery of the result. A periodic watchdog, which survives a full heap, makes
   * sure that the users get a result anyway.
   */
  private final class Lookup {
    private final long startedAt = scheduler.nanoTime();
    private final AtomicInteger runningSteps = new AtomicInteger();
    private final Timer watchdog =
        scheduler.every(
            Duration.ofNanos(ConnectLimits.DNS_FAILING_AFTER), Runnable::run, this::check);
    private volatile @Nullable LookupResult result;
    private final AtomicInteger checksLeft = new AtomicInteger(1); // until the next step is lost

    void start() {
      try {
        var unused = channel.lookUp(endpoint, this::runBlocking).whenComplete(this::end);
      } catch (RuntimeException | Error e) { // an unfinished lookup would prevent all later ones
        end(null, e);
      }
    }

    private void runBlocking(Runnable step) {
      channel.blockingExecutor().execute(() -> run(step));
    }

    private void run(Runnable step) {
      runningSteps.incrementAndGet();
      try {
        step.run();
      } finally { // the step may have sent queries, and the step after them needs a thread again
        checksLeft.set(ConnectLimits.DNS_WATCHDOG_CHECKS);
        runningSteps.decrementAndGet();
      }
    }

    private void end(@Nullable List<SocketAddress> found, @Nullable Throwable failure) {
      Throwable cause = failure == null ? null : CompletionExceptions.unwrapped(failure);
      var outcome = new LookupResult(startedAt, found == null ? List.of() : found, cause);
      if (ended(this, outcome)) {
        deliver(outcome);
      }
    }

    private void deliver(LookupResult ended) {
      users.forEach(user -> user.accept(ended));
      watchdog.cancel();
    }

    private void check() {
      LookupResult undelivered = result;
      if (undelivered != null) {
        deliver(undelivered);
      } else if (isLost()) {
        end(
            null,
            new IllegalStateException(
                "this process has no thread or no memory to look up the host"));
      } else {
        reportSilent(this);
      }
    }

    /** A running step is never given up, because the JDK's resolver cannot be interrupted. */
    private boolean isLost() {
      return channel.settings().environment() == null // a simulated lookup has no steps
          && runningSteps.get() == 0
          && checksLeft.decrementAndGet() <= 0;
    }
  }
}
