package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StreamReopener;
import dev.rondo.etcd.balancer.internal.TokenRefusal;
import dev.rondo.etcd.lease.stream.LeaderTrial;
import dev.rondo.etcd.lease.stream.ParallelStreams;
import dev.rondo.etcd.lease.stream.RenewalStream;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews leases at one member after another, and returns to the leader after a {@link LeaderTrial}.
 *
 * <p>When a stream ends, for whatever reason, another one is opened, and requests without a
 * response are sent again. The same happens when no response comes in time, but then the old stream
 * stays open for a while: its responses may only be late, and still count.
 *
 * <p>Etcd processes the requests of a stream in order. So if it ends a stream with a refusal, or
 * does not respond, that may be because of the first request without a response. See {@link
 * LeaseRenewer#separate}.
 */
final class RenewalStreams implements RenewalStream.RenewalListener {
  private static final Logger log = LoggerFactory.getLogger(RenewalStreams.class);

  /** How many streams stay open for late responses. */
  private static final int MAX_LEFT = 2;

  private final LeaseRenewer renewer;
  private final Calls calls;
  private final StreamReopener reopener; // a response counts as a success
  private final LeaderTrial trial;
  private final Set<RenewedLease> due = new LinkedHashSet<>(); // to be renewed, but not sent yet
  private final Deque<RenewalStream> left = new ArrayDeque<>(); // for late responses

  /**
   * How many leases may have renewals in flight. After a refusal it is one, so that the next
   * refusal is certainly for that one, and doubles with each response.
   */
  private int window = Integer.MAX_VALUE;

  private @Nullable ParallelStreams current;

  /** Creates an owner of streams that opens none before {@link #start}. */
  RenewalStreams(LeaseRenewer renewer, Calls calls, StreamReopener reopener) {
    this.renewer = renewer;
    this.calls = calls;
    this.reopener = reopener;
    this.trial = new LeaderTrial(calls, this::newStream);
  }

  /** Opens a stream, unless there is one or it is about to be opened. */
  void start() {
    if (current == null && !reopener.isWaiting()) {
      open();
    }
  }

  /** Keeps a stream that was opened meanwhile, as happens when a lease is separated. */
  private void open() {
    if (current == null) {
      use(newStream(calls.avoiding(reopener.avoided())));
    }
    flush();
  }

  private RenewalStream newStream(Calls over) {
    return new RenewalStream(this, renewer.tasks(), over);
  }

  private void use(RenewalStream first) {
    current = new ParallelStreams(first, calls, this::newStream);
  }

  private List<RenewalStream> streams() {
    return current == null ? List.of() : current.all();
  }

  private void openLater() {
    reopener.afterBackoff(this::open);
  }

  /** Sends a renewal as soon as a stream is ready. */
  void send(RenewedLease lease) {
    due.add(lease);
    flush();
    if (current != null) {
      current.first().member().ifPresent(member -> trial.startIfDue(member, lease.id()));
    }
  }

  /** Sends another renewal of a lease whose last one was not answered yet. */
  void sendAgain(LeaseId id) {
    if (current != null) {
      current.awaiting(id).filter(RenewalStream::isReady).ifPresent(stream -> stream.send(id));
    }
  }

  /** Does not send this renewal any more. Returns whether it was due. */
  boolean remove(RenewedLease lease) {
    return due.remove(lease);
  }

  /**
   * Sends while a stream is ready. A request that the stream buffers would be recorded with a wrong
   * time.
   */
  @Override
  public void flush() {
    while (current != null && !due.isEmpty()) {
      RenewedLease next = due.iterator().next();
      if (current.awaiting(next.id()).isEmpty()) {
        int inFlight = current.inFlight();
        Optional<RenewalStream> free = current.next(Math.min(inFlight + due.size(), window));
        if (free.isEmpty() || inFlight >= window) {
          return;
        }
        free.get().send(next.id());
      } else if (next.isRepeated()) {
        sendAgain(next.id()); // a repetition that just missed a proxy's answer is too old
      }
      due.remove(next);
      next.sent();
    }
  }

  /** Handles a renewal that was not confirmed in time. */
  void timedOut(RenewedLease lease) {
    RenewalStream silent =
        current == null ? null : current.awaiting(lease.id()).orElse(current.first());
    if (silent == null || silent.member().isEmpty()) {
      // No endpoint is connected, so another stream would not help.
      if (lease.isConfirmed()) { // else nobody can read the reason, which is costly to describe
        lease.unconfirmed(
            calls
                .outage(Rpcs.Lease.KEEP_ALIVE.operation(), lease.responseTimeout())
                .orElseGet(() -> failure(Code.UNAVAILABLE, null, "no endpoint is connected")));
      }
      lease.awaitResponse();
    } else if (!silent.isUnanswered(lease.id()) && !due.contains(lease)) {
      // It was sent before the lease moved between the shared and the separate streams.
      lease.renew();
    } else if (silent.hasSkipped(lease.id()) && renewer.separate(lease.id())) {
      log.debug(
          "{} has answered later renewals, but not the renewal of lease {}; moving that lease to a"
              + " separate stream",
          silent.where(),
          lease.id());
      lease.renew();
    } else if (silent.hasAnsweredSince(lease.waitingSince())) {
      lease.awaitResponse(); // it will come to this one
    } else {
      log.debug("no response from {}: renewing leases over another stream", silent.where());
      EtcdException failure =
          failure(Code.DEADLINE_EXCEEDED, silent.where(), "no response in time");
      leave(silent, failure);
      silent.first().ifPresent(renewer::separate);
      left.addLast(silent);
      if (left.size() > MAX_LEFT) {
        left.removeFirst().cancel("no response");
      }
      open();
    }
  }

  @Override
  public void received(RenewalStream from, LeaseKeepAliveResponse answer) {
    boolean isCurrent = streams().contains(from);
    LeaseId id = LeaseId.of(answer.getID());
    Long sentAt = from.answered(id);
    if (sentAt == null) {
      if (isCurrent) {
        endMalformed(from, id);
      }
      return;
    }
    if (isCurrent) {
      reopener.resetBackoff();
      reopener.avoidNone();
      window = (int) Math.min(2L * window, Integer.MAX_VALUE);
    } else if (trial.succeedsWith(from)) {
      log.debug("moving lease renewals to the leader {}", from.where());
      vacate().forEach(old -> old.cancel("renewals move to the leader"));
      reopener.avoidNone();
      use(from);
    }
    renewer.answered(id, answer, sentAt, from);
    flush();
  }

  /** Waits for no late responses for this lease any more. */
  void forgetLate(LeaseId id) {
    for (RenewalStream old : List.copyOf(left)) {
      if (old.forget(id)) {
        left.remove(old);
        old.cancel("no response is needed any more");
      }
    }
  }

  private void endMalformed(RenewalStream from, LeaseId id) {
    EtcdException failure =
        failure(
            Code.MALFORMED_RESPONSE,
            from.where(),
            "the server sent an unexpected response for lease " + id);
    log.warn(
        "switching lease renewals to a new stream after an invalid response; if this recurs, check"
            + " the server and any proxy in front of it: {}",
        failure.getMessage());
    leave(from, failure);
    openLater();
    from.cancel("malformed answer");
  }

  @Override
  public void ended(RenewalStream over, @Nullable EtcdException failure) {
    if (current == null || !streams().contains(over)) {
      left.remove(over);
      return;
    }
    if ((failure == null || !mayConcernOneLease(failure.code())) && current.drop(over)) {
      takeBack(over);
      flush();
      return;
    }
    log.debug("the stream that renews leases ended at {}; reopening it", over.where(), failure);
    if (failure != null && calls.isFinal(failure)) {
      leave(over, failure);
      // ends the wait of callers; leases that were confirmed before are tried until they expire
      List.copyOf(due).forEach(lease -> lease.confirmation().completeExceptionally(failure));
      openLater();
      return;
    }
    LeaseId first = over.first().orElse(null);
    if (first == null || failure == null || !mayConcernOneLease(failure.code())) {
      leave(over, failure);
      openLater();
      return;
    }
    endedByLease(current, over, first, failure);
  }

  /** Handles a stream that a server has ended, probably because of its {@code first} renewal. */
  private void endedByLease(
      ParallelStreams streams, RenewalStream over, LeaseId first, EtcdException failure) {
    if (failure.code() == Code.PERMISSION_DENIED
        && !renewer.isSeparate(first)
        && streams.replace(over)) {
      takeBack(over);
      renewer.separate(first);
      flush();
      return;
    }
    leave(over, null);
    boolean canGoOn = refused(first, over.inFlight() == 1, failure);
    if (canGoOn && failure.code() == Code.PERMISSION_DENIED) {
      open(); // immediately, because there may be many such leases, and each ends a stream
    } else {
      openLater();
    }
  }

  /**
   * Returns whether a server may have ended a stream because of a single lease, for example because
   * this user may not write all of its keys.
   */
  private static boolean mayConcernOneLease(Code code) {
    return switch (code.category()) {
      case RETRY_LATER, CANCELLED -> false;
      default -> !TokenRefusal.isTokenRefused(code);
    };
  }

  /**
   * Handles a refusal by which the server has ended a stream.
   *
   * @param id the lease that it is probably for
   * @param isCertain whether no other renewal was in flight
   * @return whether the other leases can go on immediately
   */
  private boolean refused(LeaseId id, boolean isCertain, EtcdException failure) {
    window = 1;
    if (renewer.separate(id)) {
      return true;
    }
    List<RenewedLease> handles = renewer.handles(id);
    if (!renewer.isSeparate(id)) { // there are no other leases
      handles.forEach(lease -> lease.unconfirmed(failure));
      return false;
    }
    if (isCertain) {
      handles.forEach(due::remove);
      handles.forEach(lease -> lease.refused(failure));
    }
    return true;
  }

  static EtcdException failure(Code code, @Nullable String endpoint, String detail) {
    return EtcdException.of(
        code,
        WriteOutcome.UNKNOWN,
        new EtcdException.Call(Rpcs.Lease.KEEP_ALIVE.operation(), endpoint, 1),
        detail,
        null);
  }

  /** Leaves the member of a stream that has failed, and cancels the other streams there. */
  private void leave(RenewalStream failed, @Nullable EtcdException failure) {
    trial.cancel();
    failed.member().ifPresent(reopener::avoid);
    vacate().stream()
        .filter(other -> other != failed)
        .forEach(other -> other.cancel("renewals move to another member"));
    if (failure != null) {
      due.forEach(lease -> lease.unconfirmed(failure));
    }
  }

  /** Stops using the current streams, and returns them. The timeouts of renewals start anew. */
  private List<RenewalStream> vacate() {
    List<RenewalStream> old = streams();
    current = null;
    old.forEach(this::takeBack);
    due.forEach(RenewedLease::awaitResponse);
    return old;
  }

  /** Makes the renewals in flight due again, after unsent ones. */
  private void takeBack(RenewalStream old) {
    for (LeaseId id : old.unanswered()) {
      if (renewer.streams(id) == this) {
        due.addAll(renewer.handles(id));
      }
    }
  }

  /** Closes all streams. {@link #start} opens another one. */
  void end(String reason) {
    reopener.cancel();
    trial.cancel();
    List<RenewalStream> open = new ArrayList<>(left);
    open.addAll(streams());
    current = null;
    left.clear();
    due.clear();
    open.forEach(old -> old.cancel(reason));
  }
}
