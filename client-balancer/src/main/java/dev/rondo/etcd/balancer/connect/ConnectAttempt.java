package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.balancer.member.ConnectedMember;
import dev.rondo.etcd.balancer.member.MemberReport;
import dev.rondo.etcd.balancer.transport.HttpProxy;
import io.grpc.Status;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to connect to an endpoint. It looks up the host, and starts an {@link AddressAttempt}
 * for each address. These attempts overlap and start a short time apart, so that an unreachable
 * address does not hold up the others (as in RFC 8305, "Happy Eyeballs").
 *
 * <p>If DNS is slow or failing, the attempt tries the host's last known addresses; see {@link
 * AttemptLookup}. If the answer arrives during the attempt, it replaces those addresses. A
 * connection that is made before the answer is {@linkplain ProvisionalMembers provisional}.
 *
 * <p>If the host has only one address and the server there does not respond, further connections to
 * that address may be opened in the same staggered way. The address may belong to a load balancer
 * that has routed the first connection to a frozen member.
 *
 * <p>If the application has raised the connect timeout, or all of those connections have timed out
 * in the previous attempt, {@link SpareAttempts} run beside this attempt. The first connection is
 * used, but only this attempt's own failure is reported.
 *
 * <p>Unless the attempt is cancelled, its {@link Owner} receives either the first usable connection
 * or the failure. Runs in gRPC's synchronization context.
 */
final class ConnectAttempt {
  /** The delay before the next address is tried in parallel. */
  private static final Duration ATTEMPT_DELAY = Duration.ofMillis(250);

  /**
   * The delay before the same address is tried again in parallel. It is longer than {@link
   * #ATTEMPT_DELAY}, because the server at that address may merely be busy.
   */
  private static final Duration REPEAT_DELAY = Duration.ofMillis(350);

  /**
   * The maximum number of connections that one attempt opens to an unresponsive address. All six
   * start within 2 s. If a load balancer chooses randomly among three members and one is frozen,
   * the chance that all six connections reach the frozen member is 1 in 729.
   */
  private static final int MAX_PER_ADDRESS = 6;

  static final ConnectFailure NOTHING_TO_TRY =
      ConnectFailure.of(FailureKind.OTHER, "all addresses of the host have already been tried");

  private static final Status NOT_NEEDED =
      Status.UNAVAILABLE.withDescription("another address of the host was connected first");

  private static final Status MOVED =
      Status.UNAVAILABLE.withDescription("DNS no longer lists this address for the host");

  /** The purpose of an attempt, which determines the addresses that it tries. */
  enum ConnectGoal {
    /** Opens a connection that replaces all of the endpoint's connections. Tries all addresses. */
    SOLE_CONNECTION,
    /** Looks for an additional member. Tries only the most promising address. */
    FURTHER_MEMBER,
    /**
     * Looks for an additional member after the most promising address has failed. Tries the next
     * address in the rotation, even if that address is connected, because it may be a load
     * balancer.
     */
    NEXT_ADDRESS,
    /** Looks for an additional member, but only if the host has an address that was never tried. */
    NEW_ADDRESS
  }

  /** Receives the result of an attempt. */
  interface Owner {
    /**
     * Takes ownership of the new connection. {@code report} is null if the server does not report
     * its identity.
     */
    void connected(ConnectedMember made, @Nullable MemberReport report);

    void failed(ConnectFailure why);
  }

  private final EndpointPool pool;
  private final ConnectGoal goal;
  private final Owner owner;
  private final AttemptLookup lookup;
  private final int maxRepeats;
  private final BalancerContext context;
  private final @Nullable HttpProxy proxy;
  private final Queue<SocketAddress> untried = new ArrayDeque<>();
  private final List<AddressAttempt> tried = new ArrayList<>(); // the attempts in flight
  private @Nullable Timer next; // tries the next address
  private @Nullable ConnectFailure failure; // the most informative failure so far
  private int repeats; // how many extra connections may be opened if the only address hangs
  private @Nullable SpareAttempts spares;
  private boolean isOver;

  /**
   * Creates an attempt without starting it.
   *
   * @param maxPerAddress the maximum number of concurrent connection attempts to one address
   */
  ConnectAttempt(EndpointPool pool, ConnectGoal goal, Owner owner, int maxPerAddress) {
    this.owner = owner;
    this.maxRepeats = Math.min(maxPerAddress, MAX_PER_ADDRESS) - 1;
    this.pool = pool;
    this.goal = goal;
    this.context = pool.context();
    this.proxy = context.channel().settings().proxy();
    this.lookup =
        new AttemptLookup(
            context, pool.endpoint(), fallbackDelay(pool, goal), this::connect, this::fail);
  }

  /**
   * Returns how long to wait for DNS before the last known addresses are tried, or null if they are
   * never tried. The search waits longer once DNS has confirmed one of the endpoint's connections.
   * Otherwise, a slow DNS server that rotates its addresses would make it add and drop members
   * endlessly.
   */
  private static @Nullable Duration fallbackDelay(EndpointPool pool, ConnectGoal goal) {
    return switch (goal) {
      case SOLE_CONNECTION -> AttemptLookup.FALLBACK_DELAY;
      case FURTHER_MEMBER, NEXT_ADDRESS ->
          pool.confirmedMembers().isEmpty()
              ? AttemptLookup.FALLBACK_DELAY
              : KnownHost.FAILING_AFTER;
      case NEW_ADDRESS -> null;
    };
  }

  /** Makes this attempt start {@link SpareAttempts}. Must be called before {@link #start}. */
  void useSpares(boolean startsQuickly, boolean isEndless) {
    spares =
        new SpareAttempts(
            context.timers(),
            startsQuickly,
            isEndless,
            () -> new ConnectAttempt(pool, goal, new SpareOwner(), 1));
  }

  void start() {
    if (spares != null) {
      spares.start();
    }
    lookup.start();
  }

  /** Returns whether the addresses that are being tried lack a current answer from DNS. */
  boolean usesLastKnownAddresses() {
    return !lookup.isAnswered();
  }

  /**
   * Returns the result of the host lookup; empty if it is pending, or was when the attempt ended.
   */
  Optional<LookupResult> lookupResult() {
    return lookup.result();
  }

  /** Continues with the result of a lookup that has just ended, instead of waiting for another. */
  void useLookupResult(LookupResult result) {
    lookup.accept(result);
  }

  /** Tries these addresses, in place of any addresses that the lookup has provided before. */
  private void connect(List<SocketAddress> addresses) {
    keepOnly(addresses);
    AddressRotation rotation = pool.addresses();
    rotation.update(addresses);
    if (goal == ConnectGoal.SOLE_CONNECTION) {
      untried.addAll(addresses.stream().filter(address -> !isInProgress(address)).toList());
    } else if (tried.isEmpty() && (goal != ConnectGoal.NEW_ADDRESS || rotation.hasUntried())) {
      untried.add(
          goal == ConnectGoal.FURTHER_MEMBER
              ? rotation.mostPromising(context::isConnectedTo)
              : rotation.next());
    }
    if (addresses.size() > 1) {
      repeats = 0;
    } else if (tried.isEmpty()) {
      repeats = maxRepeats;
    }
    if (!untried.isEmpty()) {
      tryNext();
    } else if (tried.isEmpty()) {
      fail(NOTHING_TO_TRY);
    }
  }

  /** Abandons all other addresses, and forgets the failures so far. */
  private void keepOnly(List<SocketAddress> addresses) {
    Timer.stop(next);
    failure = null;
    untried.retainAll(addresses);
    for (AddressAttempt attempt : List.copyOf(tried)) {
      if (!addresses.contains(attempt.address())) {
        tried.remove(attempt);
        attempt.cancel(MOVED);
      }
    }
  }

  private boolean isInProgress(SocketAddress address) {
    return untried.contains(address)
        || tried.stream().anyMatch(attempt -> attempt.address().equals(address));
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

  /**
   * Called when an attempt at one address has had no response from the server for {@code
   * Limits.CONNECT_HANG_TIME}. Starts further connections to that address, if this is allowed.
   */
  void hangs(AddressAttempt attempt) {
    if (repeats > 0) {
      untried.addAll(Collections.nCopies(repeats, attempt.address()));
      repeats = 0;
      tryNext();
    }
  }

  /**
   * Called when an attempt at one address has reached a usable member. Cancels the other attempts,
   * and hands the connection to the owner.
   */
  void connected(AddressAttempt attempt, ConnectedMember made, @Nullable MemberReport report) {
    tried.remove(attempt);
    cancel(NOT_NEEDED);
    if (goal == ConnectGoal.SOLE_CONNECTION) {
      pool.addresses().tried(attempt.address());
    }
    if (report != null) {
      pool.addresses().reached(attempt.address(), report.memberId());
    }
    owner.connected(made, report);
    if (usesLastKnownAddresses()) {
      pool.markProvisional(made.connection(), attempt.address());
    }
  }

  /**
   * Called when an attempt at one address has failed. Tries the next address, or reports the most
   * informative failure once all addresses have failed.
   */
  void failed(AddressAttempt attempt, ConnectFailure why) {
    tried.remove(attempt);
    if (failure == null || why.weight() >= failure.weight()) {
      failure = why;
    }
    if (!untried.isEmpty()) {
      tryNext();
    } else if (tried.isEmpty() && !lookup.retryIfAnswerIsExpected()) {
      fail(failure);
    }
  }

  private void fail(ConnectFailure why) {
    if (!isOver) {
      cancel(why.status());
      owner.failed(proxy == null ? why : why.through(proxy));
    }
  }

  /** Cancels the attempt without notifying its owner. */
  void cancel(Status why) {
    isOver = true;
    lookup.cancel();
    Timer.stop(next);
    tried.forEach(attempt -> attempt.cancel(why));
    tried.clear();
    if (spares != null) {
      spares.cancel(why);
    }
  }

  /** Ends this attempt if a spare attempt connects first. */
  private final class SpareOwner implements Owner {
    @Override
    public void connected(ConnectedMember made, @Nullable MemberReport report) {
      cancel(NOT_NEEDED);
      owner.connected(made, report);
    }

    @Override
    public void failed(ConnectFailure why) {
      // Ignored, because the slow attempt may still succeed. For example, a proxy may reject the
      // spare only because it allows one connection for each client.
    }
  }
}
