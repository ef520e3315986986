package dev.rondo.etcd.balancer.connector;

import dev.rondo.etcd.balancer.dns.HostLookup;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.monitor.MonitoredConnection;
import dev.rondo.etcd.balancer.probe.MemberReport;
import dev.rondo.etcd.balancer.search.AddressRotation;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.balancer.transport.HttpProxy;
import io.grpc.Status;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to connect to an endpoint. It looks up the host and tries its addresses with a short
 * delay between them, so that an unreachable address does not delay the others (as in RFC 8305,
 * "Happy Eyeballs"). A single address that hangs is tried again in the same way, because a balancer
 * may have chosen a frozen member. It notifies its owner of the first usable connection or of the
 * failure, unless it is cancelled.
 *
 * <p>Runs in gRPC's synchronization context, except for the lookup.
 */
final class ConnectAttempt {
  /** The delay before the next address is tried in parallel. */
  private static final Duration ATTEMPT_DELAY = Duration.ofMillis(250);

  /** Likewise for the same address. Longer, because its server may only be busy. */
  private static final Duration REPEAT_DELAY = Duration.ofMillis(350);

  /**
   * So many connections begin within two seconds. If one member of three is frozen, they all meet
   * it once in 729 times.
   */
  private static final int MAX_PER_ADDRESS = 6;

  /**
   * How often the attempt checks that its host lookup is still running. The lookup gets a thread
   * much sooner, even on a busy machine.
   */
  private static final Duration LOOKUP_CHECK_INTERVAL = Duration.ofSeconds(3);

  static final ConnectFailure NOTHING_TO_TRY =
      ConnectFailure.of(FailureKind.OTHER, "all addresses of the host have already been tried");

  private static final Status NOT_NEEDED =
      Status.UNAVAILABLE.withDescription("another address of the host was connected first");

  private static final ConnectFailure LOOKUP_LOST =
      ConnectFailure.of(
          FailureKind.OTHER, "this process has no thread or no memory to look up the host");

  /** What an attempt is for. */
  enum ConnectGoal {
    /** The only connection of the endpoint, at any address. It replaces all others. */
    SOLE_CONNECTION,
    /** A further member, at the address whose turn it is. */
    FURTHER_MEMBER,
    /** A further member, but only at an address that was never tried. */
    NEW_ADDRESS
  }

  /** Gets the result of an attempt. */
  interface Owner {
    /** Takes the connection. {@code report} is null if the server does not report its identity. */
    void connected(MonitoredConnection made, @Nullable MemberReport report);

    void failed(ConnectFailure why);
  }

  private final EndpointPool pool;
  private final ConnectGoal goal;
  private final Owner owner;
  private final Endpoint peer; // the endpoint, or the proxy before it
  private final BalancerContext context;
  private final @Nullable HttpProxy proxy;
  private final Queue<SocketAddress> untried = new ArrayDeque<>();
  private final List<AddressAttempt> tried = new ArrayList<>(); // those in flight
  private @Nullable Timer next; // checks the lookup, or tries the next address
  private @Nullable ConnectFailure failure; // the most informative one
  private int repeats; // how often the only address may be tried again while it hangs
  private boolean isOver;
  private volatile boolean isLookingUp;

  /**
   * Creates an attempt that has not started.
   *
   * @param maxPerAddress how many connections to one address may be under way at once
   */
  ConnectAttempt(EndpointPool pool, ConnectGoal goal, Owner owner, int maxPerAddress) {
    this.owner = owner;
    this.repeats = Math.min(maxPerAddress, MAX_PER_ADDRESS) - 1;
    this.pool = pool;
    this.goal = goal;
    this.context = pool.context();
    this.proxy = context.channel().settings().proxy();
    this.peer = proxy == null ? pool.endpoint() : proxy.address();
  }

  void start() {
    if (HostLookup.mayBlock(peer)) {
      checkLookupLater();
      context.channel().blockingExecutor().execute(this::lookUp);
    } else {
      lookUp();
    }
  }

  /**
   * Ends the attempt if the lookup has not started, or has ended without reporting, as it does if
   * the heap is full. A lookup that runs may take its time.
   */
  private void checkLookup() {
    if (isLookingUp) {
      checkLookupLater();
    } else {
      fail(LOOKUP_LOST);
    }
  }

  private void checkLookupLater() {
    next = context.timers().schedule(this::checkLookup, LOOKUP_CHECK_INTERVAL);
  }

  private void lookUp() {
    isLookingUp = true;
    try {
      List<SocketAddress> found = context.channel().addresses(peer);
      context.synchronization().execute(() -> connect(found));
    } catch (UnknownHostException e) {
      lookupFailed(
          Status.UNAVAILABLE.withDescription("cannot resolve host " + peer.host()).withCause(e));
    } catch (LinkageError e) {
      lookupFailed(FailureReason.incompatibleLibrary(e));
    } catch (Throwable e) { // such as an OutOfMemoryError: the connector retries
      lookupFailed(Status.UNAVAILABLE.withCause(e));
    } finally {
      isLookingUp = false;
    }
  }

  private void connect(List<SocketAddress> addresses) {
    if (isOver) {
      return;
    }
    AddressRotation rotation = pool.addresses();
    rotation.update(addresses);
    if (goal == ConnectGoal.SOLE_CONNECTION) {
      untried.addAll(addresses);
    } else if (goal == ConnectGoal.FURTHER_MEMBER || rotation.hasUntried()) {
      untried.add(rotation.next());
    }
    repeats = untried.size() == 1 ? repeats : 0;
    if (untried.isEmpty()) {
      fail(NOTHING_TO_TRY);
    } else {
      tryNext();
    }
  }

  private void tryNext() {
    Timer.stop(next);
    SocketAddress address = untried.remove();
    if (!untried.isEmpty()) {
      Duration delay = address.equals(untried.peek()) ? REPEAT_DELAY : ATTEMPT_DELAY;
      next = context.timers().schedule(this::tryNext, delay);
    }
    AddressAttempt attempt =
        new AddressAttempt(pool, address, goal == ConnectGoal.SOLE_CONNECTION, this);
    tried.add(attempt);
    attempt.start();
  }

  /** Handles an attempt at one address that has not heard from its server for a while. */
  void hangs(AddressAttempt attempt) {
    if (repeats > 0) {
      untried.addAll(Collections.nCopies(repeats, attempt.address()));
      repeats = 0;
      tryNext();
    }
  }

  /** Replaces a cancelled attempt with a new attempt at the same address. */
  void restart(AddressAttempt attempt) {
    tried.remove(attempt);
    untried.add(attempt.address());
    tryNext();
  }

  /** Uses the connection to the first address with a usable member. */
  void connected(AddressAttempt attempt, MonitoredConnection made, @Nullable MemberReport report) {
    tried.remove(attempt);
    cancel(NOT_NEEDED);
    if (goal == ConnectGoal.SOLE_CONNECTION) {
      pool.addresses().tried(attempt.address());
    }
    owner.connected(made, report);
  }

  /** Handles a failed attempt at one address. */
  void failed(AddressAttempt attempt, ConnectFailure why) {
    tried.remove(attempt);
    if (failure == null || why.weight() >= failure.weight()) {
      failure = why;
    }
    if (!untried.isEmpty()) {
      tryNext();
    } else if (tried.isEmpty()) {
      fail(failure);
    }
  }

  private void lookupFailed(Status why) {
    context.synchronization().execute(() -> fail(ConnectFailure.of(why)));
  }

  private void fail(ConnectFailure why) {
    if (!isOver) {
      cancel(why.status());
      owner.failed(proxy == null ? why : why.through(proxy));
    }
  }

  /** Cancels the attempt. */
  void cancel(Status why) {
    isOver = true;
    Timer.stop(next);
    tried.forEach(attempt -> attempt.cancel(why));
  }
}
