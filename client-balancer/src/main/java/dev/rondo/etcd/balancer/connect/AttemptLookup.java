package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.balancer.transport.FailureReason;
import io.grpc.Status;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Provides the addresses for one {@link ConnectAttempt}. Normally they come from a new lookup of
 * the host. If that lookup is slow or fails, the attempt gets the last known addresses, and later
 * the lookup's answer if there is one.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class AttemptLookup {
  /**
   * How long a lookup may be unanswered before the last known addresses are tried. Earlier lookups
   * do not shorten this time, because DNS may have recovered since.
   */
  static final Duration FALLBACK_DELAY = Duration.ofMillis(500);

  /** How often to check for a result whose delivery was lost because the heap was full. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(3);

  private final BalancerContext context;
  private final Endpoint endpoint;
  private final Endpoint peer;
  private final KnownHost host;
  private final @Nullable Duration fallbackDelay;
  private final Consumer<List<SocketAddress>> onAddresses;
  private final Consumer<ConnectFailure> onFailure;
  private @Nullable CompletableFuture<LookupResult> awaited; // null unless a result is awaited
  private @Nullable LookupResult result;
  private @Nullable Timer timer;
  private boolean hasFallenBack;

  /**
   * Creates a lookup without starting it.
   *
   * @param fallbackDelay how long the lookup may be unanswered before the last known addresses are
   *     tried, or null if they are of no use to the attempt
   * @param onAddresses receives the addresses to try. If it is called again, the new addresses
   *     replace the earlier ones.
   * @param onFailure is called if there is no address to try
   */
  AttemptLookup(
      BalancerContext context,
      Endpoint endpoint,
      @Nullable Duration fallbackDelay,
      Consumer<List<SocketAddress>> onAddresses,
      Consumer<ConnectFailure> onFailure) {
    this.context = context;
    this.endpoint = endpoint;
    this.peer = context.channel().peer(endpoint);
    this.host = context.channel().host(endpoint);
    this.fallbackDelay = fallbackDelay;
    this.onAddresses = onAddresses;
    this.onFailure = onFailure;
  }

  void start() {
    if (context.admission().isCheckingAgain(endpoint)) {
      context.channel().hosts().forgetFailure(peer); // that failure may be older than the check
    }
    CompletableFuture<LookupResult> started = host.lookUp();
    awaited = started;
    if (!started.isDone()) {
      Duration wait =
          fallbackDelay == null ? CHECK_INTERVAL : fallbackDelay.minus(host.unansweredFor());
      checkAfter(Durations.max(wait, Duration.ZERO));
    }
    deliverResultOf(started);
  }

  private void deliverResultOf(CompletableFuture<LookupResult> lookup) {
    var unused = lookup.thenAccept(ended -> context.synchronization().execute(() -> accept(ended)));
  }

  private void checkAfter(Duration delay) {
    Timer.stop(timer);
    timer = context.timers().schedule(this::overdue, delay);
  }

  private void overdue() {
    CompletableFuture<LookupResult> lookup = awaited;
    if (lookup == null) {
      return;
    }
    checkAfter(CHECK_INTERVAL);
    if (lookup.isDone()) {
      deliverResultOf(lookup);
      return;
    }
    host.refresh(); // does nothing, unless the lookup has ended without completing the future
    List<SocketAddress> known = lastKnownAddresses();
    if (!known.isEmpty()) {
      host.reportSlow();
      fallBack(known);
    }
  }

  /** Continues the attempt with this result, unless the attempt already has a result or is over. */
  void accept(LookupResult ended) {
    if (awaited == null) {
      return;
    }
    cancel();
    result = ended;
    Throwable failure = ended.failure();
    List<SocketAddress> known = lastKnownAddresses();
    if (failure == null) {
      onAddresses.accept(ended.addresses());
    } else if (!known.isEmpty() && !ended.isAnswer() && !(failure instanceof LinkageError)) {
      fallBack(known);
    } else {
      onFailure.accept(ConnectFailure.of(status(failure)));
    }
  }

  /**
   * Called when all addresses have failed. While the lookup is pending and DNS does not count as
   * failing, that says nothing about the endpoint, because the host may have moved. The attempt
   * then gets the answer, or the last known addresses again after a short delay.
   *
   * @return whether the attempt will get addresses again, and so must not fail yet
   */
  boolean retryIfAnswerIsExpected() {
    if (awaited == null || host.unansweredFor().compareTo(KnownHost.FAILING_AFTER) >= 0) {
      return false;
    }
    hasFallenBack = false;
    checkAfter(FALLBACK_DELAY);
    return true;
  }

  private List<SocketAddress> lastKnownAddresses() {
    return fallbackDelay != null && context.mayUseLastKnownAddresses()
        ? host.addresses()
        : List.of();
  }

  private void fallBack(List<SocketAddress> known) {
    if (!hasFallenBack) {
      hasFallenBack = true;
      onAddresses.accept(known);
    }
  }

  private Status status(Throwable failure) {
    if (failure instanceof LinkageError incompatible) {
      return FailureReason.incompatibleLibrary(incompatible);
    }
    Status status = Status.UNAVAILABLE.withCause(failure); // such as an OutOfMemoryError
    return failure instanceof UnknownHostException
        ? status.withDescription("cannot resolve host " + peer.host())
        : status;
  }

  /** Returns whether the attempt's addresses come from a current answer. */
  boolean isAnswered() {
    return result != null && result.isAnswer();
  }

  /** Returns the result that the attempt has received, if any. */
  Optional<LookupResult> result() {
    return Optional.ofNullable(result);
  }

  /** Stops waiting for the result. The lookup continues, and its answer serves later attempts. */
  void cancel() {
    Timer.stop(timer);
    CompletableFuture<LookupResult> lookup = awaited;
    awaited = null;
    if (lookup != null) {
      lookup.cancel(false);
    }
  }
}
