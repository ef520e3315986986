package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.connect.ConnectPlan.Goal;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.balancer.member.ConnectedMember;
import dev.rondo.etcd.balancer.member.MemberReport;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.balancer.transport.HttpProxy;
import io.grpc.Status;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Opens one connection to an endpoint. The race starts each try ({@link AddressAttempt}) when its
 * {@link ConnectPlan} says so, without waiting for the earlier tries. The first try that reaches a
 * usable member wins, and the race cancels the other tries.
 *
 * <p>Unless the race is cancelled, its {@link Owner} receives either the connection or the failure.
 * The owner must pass the result of every lookup of the host to {@link #lookupEnded}. Runs in
 * gRPC's synchronization context.
 */
final class ConnectionRace {
  private static final Status NOT_NEEDED =
      Status.UNAVAILABLE.withDescription("another address of the host was connected first");

  private static final Status OBSOLETE =
      Status.UNAVAILABLE.withDescription("a newer lookup of the host has replaced this connection");

  /** Receives the result of a race. */
  interface Owner {
    /**
     * Takes ownership of the new connection. {@code report} is null if the server does not report
     * its identity.
     */
    void connected(ConnectedMember made, @Nullable MemberReport report);

    void failed(ConnectFailure why);
  }

  private final EndpointPool pool;
  private final BalancerContext context;
  private final Endpoint peer;
  private final Goal goal;
  private final Owner owner;
  private final ConnectPlan plan;
  private final List<AddressAttempt> tries = new ArrayList<>(); // in flight
  private @Nullable Timer nextStep;
  private @Nullable LookupResult firstResult;
  private boolean awaitsLookup;
  private boolean isOver;

  /** Creates a race without starting it. */
  ConnectionRace(EndpointPool pool, ConnectPlan.Terms terms, Owner owner) {
    this.pool = pool;
    this.context = pool.context();
    this.peer = context.channel().peer(pool.endpoint());
    this.goal = terms.goal();
    this.owner = owner;
    long start = context.scheduler().nanoTime();
    this.plan =
        new ConnectPlan(
            terms,
            pool.addresses(),
            context::isConnectedTo,
            () -> pool.context().scheduler().nanoTime() - start);
  }

  /** Takes all steps that are due, and sets the timer for the next step. Also starts the race. */
  void run() {
    Timer.stop(nextStep);
    while (!isOver) {
      cancelObsoleteTries();
      Optional<ConnectFailure> failure = plan.failure();
      long delay = plan.delay();
      if (failure.isPresent()) {
        fail(failure.get());
      } else if (delay > 0) {
        nextStep = delay == ConnectPlan.NEVER ? null : context.timers().schedule(this::run, delay);
        return;
      } else {
        switch (plan.nextStep()) {
          case TRY -> startTry();
          case FALL_BACK -> fallBack();
          case LOOK_UP -> lookUp();
        }
      }
    }
  }

  private void cancelObsoleteTries() {
    for (AddressAttempt attempt : List.copyOf(tries)) {
      if (!plan.isRunning(attempt.entry())) {
        tries.remove(attempt);
        attempt.cancel(OBSOLETE);
      }
    }
  }

  private void startTry() {
    var attempt = new AddressAttempt(pool, plan.startTry(), goal == Goal.SOLE_CONNECTION, this);
    tries.add(attempt);
    attempt.start();
  }

  private void fallBack() {
    List<SocketAddress> lastKnown = lastKnownAddresses();
    if (!lastKnown.isEmpty()) {
      pool.host().reportSlow();
    }
    plan.fallBack(lastKnown);
  }

  private List<SocketAddress> lastKnownAddresses() {
    return goal != Goal.NEW_ADDRESS && context.mayUseLastKnownAddresses()
        ? pool.host().addresses()
        : List.of();
  }

  private void lookUp() {
    if (context.admission().isCheckingAgain(pool.endpoint())) {
      context.channel().hosts().forgetFailure(peer); // that failure may be older than the check
    }
    awaitsLookup = true;
    pool.host().refresh();
    plan.lookupStarted(pool.host().unansweredFor(), !pool.confirmedMembers().isEmpty());
  }

  /** Continues with the result of a lookup, if the race is waiting for one. */
  void lookupEnded(LookupResult result) {
    if (!awaitsLookup || isOver) {
      return;
    }
    awaitsLookup = false;
    if (firstResult == null) {
      firstResult = result;
    }
    Throwable failure = result.failure();
    List<SocketAddress> lastKnown = lastKnownAddresses();
    if (failure == null) {
      plan.lookupAnswered(result.addresses());
    } else if (lastKnown.isEmpty() || result.isAnswer() || failure instanceof LinkageError) {
      plan.lookupFoundNothing(ConnectFailure.of(status(failure)));
    } else {
      plan.lookupFailed(lastKnown);
    }
    run();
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

  /** Returns the result of the first lookup; empty if it is pending, or was when the race ended. */
  Optional<LookupResult> lookupResult() {
    return Optional.ofNullable(firstResult);
  }

  /** Called when a try has had no response from the server for a while. */
  void hangs(AddressAttempt attempt) {
    plan.tryHangs(attempt.entry());
    run();
  }

  /** Called when a try has failed. */
  void failed(AddressAttempt attempt, ConnectFailure why) {
    tries.remove(attempt);
    plan.tryFailed(attempt.entry(), why);
    run();
  }

  /** Called when a try has reached a usable member. Hands the connection to the owner. */
  void connected(AddressAttempt attempt, ConnectedMember made, @Nullable MemberReport report) {
    tries.remove(attempt);
    cancel(NOT_NEEDED);
    SocketAddress address = attempt.entry().address();
    if (goal == Goal.SOLE_CONNECTION) {
      pool.addresses().tried(address);
    }
    if (report != null) {
      pool.addresses().reached(address, report.memberId());
    }
    owner.connected(made, report);
    if (attempt.entry().isLastKnown()) {
      pool.markProvisional(made.connection(), address);
    }
  }

  private void fail(ConnectFailure why) {
    cancel(why.status());
    HttpProxy proxy = context.channel().settings().proxy();
    owner.failed(proxy == null ? why : why.through(proxy));
  }

  /** Cancels the race without notifying its owner. A lookup continues, and serves later races. */
  void cancel(Status why) {
    isOver = true;
    Timer.stop(nextStep);
    tries.forEach(attempt -> attempt.cancel(why));
    tries.clear();
  }
}
