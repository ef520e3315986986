package dev.rondo.etcd.balancer.connector;

import dev.rondo.etcd.balancer.dns.KnownHost;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.transport.FailureReason;
import io.grpc.Status;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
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
   * How long to wait for the lookup before the last known addresses are tried. There is no wait if
   * DNS is already known to be slow or failing.
   */
  private static final Duration FALLBACK_DELAY = Duration.ofMillis(500);

  /** How often to check for a result whose delivery was lost because the heap was full. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(3);

  private enum Phase {
    PENDING,
    ANSWERED,
    FAILED
  }

  private final BalancerContext context;
  private final Endpoint peer;
  private final KnownHost host;
  private final boolean mayFallBack;
  private final Consumer<List<SocketAddress>> onAddresses;
  private final Consumer<ConnectFailure> onFailure;
  private Phase phase = Phase.PENDING;
  private @Nullable CompletableFuture<List<SocketAddress>> result; // null unless it is awaited
  private @Nullable Timer timer;
  private boolean hasFallenBack;

  /**
   * Creates a lookup without starting it.
   *
   * @param mayFallBack whether the last known addresses are of any use to the attempt
   * @param onAddresses receives the addresses to try. If it is called a second time, the new
   *     addresses replace the earlier ones.
   * @param onFailure is called if there is no address to try
   */
  AttemptLookup(
      BalancerContext context,
      Endpoint endpoint,
      boolean mayFallBack,
      Consumer<List<SocketAddress>> onAddresses,
      Consumer<ConnectFailure> onFailure) {
    this.context = context;
    this.peer = context.channel().peer(endpoint);
    this.host = context.channel().host(endpoint);
    this.mayFallBack = mayFallBack;
    this.onAddresses = onAddresses;
    this.onFailure = onFailure;
  }

  void start() {
    CompletableFuture<List<SocketAddress>> started = host.lookUp();
    result = started;
    if (!started.isDone()) {
      Duration wait = host.problem().isPresent() ? Duration.ZERO : FALLBACK_DELAY;
      timer = context.timers().schedule(this::overdue, wait);
    }
    deliverResultOf(started);
  }

  private void deliverResultOf(CompletableFuture<List<SocketAddress>> lookup) {
    var unused =
        lookup.whenComplete(
            (found, failure) -> context.synchronization().execute(() -> ended(found, failure)));
  }

  private void overdue() {
    CompletableFuture<List<SocketAddress>> awaited = result;
    if (awaited == null) {
      return;
    }
    timer = context.timers().schedule(this::overdue, CHECK_INTERVAL);
    if (awaited.isDone()) {
      deliverResultOf(awaited);
      return;
    }
    host.refresh(); // does nothing, unless the lookup has ended without completing the future
    List<SocketAddress> known = lastKnownAddresses();
    if (!known.isEmpty()) {
      host.reportSlow();
      fallBack(known);
    }
  }

  private void ended(@Nullable List<SocketAddress> found, @Nullable Throwable failure) {
    if (result == null) {
      return;
    }
    cancel();
    phase = found == null ? Phase.FAILED : Phase.ANSWERED;
    List<SocketAddress> known = lastKnownAddresses();
    if (found != null) {
      onAddresses.accept(found);
    } else if (!known.isEmpty() && !(failure instanceof LinkageError)) {
      fallBack(known);
    } else {
      onFailure.accept(ConnectFailure.of(status(failure)));
    }
  }

  private List<SocketAddress> lastKnownAddresses() {
    return mayFallBack && context.mayUseLastKnownAddresses() ? host.addresses() : List.of();
  }

  private void fallBack(List<SocketAddress> known) {
    if (!hasFallenBack) {
      hasFallenBack = true;
      onAddresses.accept(known);
    }
  }

  private Status status(@Nullable Throwable failure) {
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
    return phase == Phase.ANSWERED;
  }

  /** Returns whether the attempt has received neither an answer nor a failure. */
  boolean isPending() {
    return phase == Phase.PENDING;
  }

  /** Stops waiting for the result. The lookup continues, and its answer serves later attempts. */
  void cancel() {
    Timer.stop(timer);
    CompletableFuture<List<SocketAddress>> awaited = result;
    result = null;
    if (awaited != null) {
      awaited.cancel(false);
    }
  }
}
