package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StreamReopener;
import dev.rondo.etcd.balancer.internal.TokenRejection;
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
 * Sends the renewals of a group of leases to one member, and fails over to another member when
 * necessary. If the renewals end up at a follower, they move back to the leader after a successful
 * {@link LeaderTrial}.
 *
 * <p>When a stream ends for any reason, this class opens a new stream and resends the unanswered
 * renewals. It does the same when a response is overdue, but then keeps the old stream open for a
 * while, because a late response still counts as a successful renewal.
 *
 * <p>etcd processes the requests of a stream in order. So if etcd ends a stream with an error, or
 * stops responding, the oldest unanswered renewal is the likely cause. See {@link
 * LeaseRenewer#separate}.
 */
final class RenewalStreams implements RenewalStream.RenewalListener {
  private static final Logger log = LoggerFactory.getLogger(RenewalStreams.class);

  /** The maximum number of timed-out streams that are kept open for late responses. */
  private static final int MAX_TIMED_OUT_STREAMS = 2;

  private final LeaseRenewer renewer;
  private final Calls calls;
  private final StreamReopener reopener; // each response resets its backoff
  private final LeaderTrial trial;
  private final Set<RenewedLease> due = new LinkedHashSet<>(); // waiting to be sent
  private final Deque<RenewalStream> timedOutStreams =
      new ArrayDeque<>(); // kept open for late responses

  /**
   * The maximum number of leases that may have renewals in flight. When a server rejects a renewal,
   * the limit drops to one, so that the next rejection identifies its lease with certainty. The
   * limit then doubles with each response.
   */
  private int window = Integer.MAX_VALUE;

  private @Nullable ParallelStreams current;
  private final List<Runnable> plannedMoves = new ArrayList<>(); // end the current streams

  /** Creates an instance that opens no stream until {@link #start} is called. */
  RenewalStreams(LeaseRenewer renewer, Calls calls, StreamReopener reopener) {
    this.renewer = renewer;
    this.calls = calls;
    this.reopener = reopener;
    this.trial = new LeaderTrial(calls, this::newStream);
  }

  /** Opens a stream, unless one is already open or is scheduled to open after a backoff. */
  void start() {
    if (current == null && !reopener.isWaiting()) {
      open();
    }
  }

  /**
   * Opens a stream if there is none, and sends the renewals that are due. A stream may already have
   * been opened in the meantime, for example when a lease was separated.
   */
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
    plannedMoves.clear();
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

  /** Repeats the renewal of a lease whose previous renewal is still unanswered. */
  void sendAgain(LeaseId id) {
    if (current != null) {
      current.awaiting(id).ifPresent(stream -> stream.repeat(id));
    }
  }

  /** Removes the lease's renewal from the send queue. Returns whether it was queued. */
  boolean remove(RenewedLease lease) {
    return due.remove(lease);
  }

  /**
   * Sends queued renewals for as long as a stream is ready. Nothing is sent to a stream that is not
   * ready, because the stream would buffer the request, and the recorded send time would be wrong.
   */
  @Override
  public void flush() {
    while (current != null && !due.isEmpty()) {
      RenewedLease next = due.iterator().next();
      Optional<RenewalStream> awaiting = current.awaiting(next.id());
      if (awaiting.isEmpty()) {
        int inFlight = current.inFlight();
        Optional<RenewalStream> free = current.next(Math.min(inFlight + due.size(), window));
        if (free.isEmpty() || inFlight >= window) {
          return;
        }
        free.get().send(next.id());
      } else if (next.isRepeated() && awaiting.get().isReady()) {
        // The renewal in flight may be a repetition that just missed a proxy's answer. It is too
        // old to stand in for this renewal, because the TTL counts from the send time.
        awaiting.get().sendDue(next.id());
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
      // Describing the reason is costly, and nobody can read it before the lease is confirmed.
      if (lease.isConfirmed()) {
        lease.unconfirmed(
            calls
                .outage(Rpcs.Lease.KEEP_ALIVE.operation(), lease.responseTimeout())
                .orElseGet(() -> failure(Code.UNAVAILABLE, null, "no endpoint is connected")));
      }
      lease.awaitResponse();
    } else if (!silent.isUnanswered(lease.id()) && !due.contains(lease)) {
      // The renewal was sent before the lease moved between the shared and the separate streams, so
      // this stream is not to blame.
      lease.renew();
    } else if (silent.hasSkipped(lease.id()) && renewer.separate(lease.id())) {
      log.debug(
          "{} has answered later renewals, but not the renewal of lease {}; moving that lease to a"
              + " separate stream",
          silent.where(),
          lease.id());
      lease.renew();
    } else if (silent.hasAnsweredSince(lease.waitingSince())) {
      lease.awaitResponse(); // the server is still working through its queue
    } else {
      log.debug("no response from {}: renewing leases over another stream", silent.where());
      EtcdException failure =
          failure(Code.DEADLINE_EXCEEDED, silent.where(), "no response in time");
      failOverFrom(silent, failure);
      silent.first().ifPresent(renewer::separate);
      timedOutStreams.addLast(silent);
      if (timedOutStreams.size() > MAX_TIMED_OUT_STREAMS) {
        timedOutStreams.removeFirst().cancel("no response");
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
      detachStreams().forEach(old -> old.cancel("renewals move to the leader"));
      reopener.avoidNone();
      use(from);
    }
    renewer.answered(id, answer, sentAt, from);
    flush();
    moveIfRenewed();
  }

  /** Renews the leases once more, and then leaves the member that is shutting down. */
  @Override
  public void movePlanned(RenewalStream from, Runnable move) {
    if (!streams().contains(from)) {
      move.run();
      return;
    }
    plannedMoves.add(move);
    if (plannedMoves.size() == 1) {
      renewer.renewBeforeShutdown(this);
    }
    moveIfRenewed();
  }

  private void moveIfRenewed() {
    if (!plannedMoves.isEmpty() && due.isEmpty() && current != null && current.inFlight() == 0) {
      plannedMoves.forEach(Runnable::run);
    }
  }

  /**
   * Stops waiting for late responses for this lease, and cancels the timed-out streams that have
   * nothing else to wait for.
   */
  void forgetLate(LeaseId id) {
    for (RenewalStream old : List.copyOf(timedOutStreams)) {
      if (old.forget(id)) {
        timedOutStreams.remove(old);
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
    failOverFrom(from, failure);
    openLater();
    from.cancel("malformed answer");
  }

  @Override
  public void ended(RenewalStream over, @Nullable EtcdException failure) {
    if (current == null || !streams().contains(over)) {
      timedOutStreams.remove(over);
      return;
    }
    if ((failure == null || !mayConcernOneLease(failure.code())) && current.drop(over)) {
      requeueUnanswered(over);
      flush();
      return;
    }
    log.debug("the stream that renews leases ended at {}; reopening it", over.where(), failure);
    if (failure != null && calls.isFinal(failure)) {
      failOverFrom(over, failure);
      // Fail the callers that are waiting for a first renewal. The client keeps retrying the leases
      // that have already been confirmed.
      List.copyOf(due).forEach(lease -> lease.confirmation().completeExceptionally(failure));
      openLater();
      return;
    }
    LeaseId first = over.first().orElse(null);
    if (first == null || failure == null || !mayConcernOneLease(failure.code())) {
      failOverFrom(over, failure);
      openLater();
      return;
    }
    endedByLease(current, over, first, failure);
  }

  /**
   * Handles a stream that the server has ended, probably because of the lease {@code first}, which
   * has the oldest unanswered renewal.
   */
  private void endedByLease(
      ParallelStreams streams, RenewalStream over, LeaseId first, EtcdException failure) {
    if (failure.code() == Code.PERMISSION_DENIED
        && !renewer.isSeparate(first)
        && streams.replace(over)) {
      requeueUnanswered(over);
      renewer.separate(first);
      flush();
      return;
    }
    failOverFrom(over, null);
    boolean canResume = refused(first, over.inFlight() == 1, failure);
    if (canResume && failure.code() == Code.PERMISSION_DENIED) {
      open(); // no backoff: there may be many such leases, and each one ends a stream
    } else {
      openLater();
    }
  }

  /**
   * Returns whether a single lease may have caused the server to end a stream with this code, for
   * example because the etcd user may not write all keys of that lease.
   */
  private static boolean mayConcernOneLease(Code code) {
    return switch (code.category()) {
      case RETRY_LATER, CANCELLED -> false;
      default -> !TokenRejection.isTokenRejected(code);
    };
  }

  /**
   * Handles a rejected renewal that has made the server end a stream.
   *
   * @param id the lease that probably caused the rejection
   * @param isCertain whether that lease is certainly the cause, because no other renewal was in
   *     flight
   * @return whether the renewals of the other leases can resume immediately
   */
  private boolean refused(LeaseId id, boolean isCertain, EtcdException failure) {
    window = 1;
    if (renewer.separate(id)) {
      return true;
    }
    List<RenewedLease> handles = renewer.handles(id);
    if (!renewer.isSeparate(id)) { // there are no other leases to protect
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

  /**
   * Fails over from the member of a failed stream: avoids that member for the next stream, and
   * cancels the other streams to it.
   */
  private void failOverFrom(RenewalStream failed, @Nullable EtcdException failure) {
    trial.cancel();
    failed.member().ifPresent(reopener::avoid);
    detachStreams().stream()
        .filter(other -> other != failed)
        .forEach(other -> other.cancel("renewals move to another member"));
    if (failure != null) {
      due.forEach(lease -> lease.unconfirmed(failure));
    }
  }

  /**
   * Stops using the current streams, and returns them. Their unanswered renewals are queued again,
   * and the response timeouts of all queued renewals restart.
   */
  private List<RenewalStream> detachStreams() {
    List<RenewalStream> old = streams();
    current = null;
    old.forEach(this::requeueUnanswered);
    due.forEach(RenewedLease::awaitResponse);
    return old;
  }

  /**
   * Queues the unanswered renewals of a stream again, behind the renewals that have not been sent
   * yet.
   */
  private void requeueUnanswered(RenewalStream old) {
    for (LeaseId id : old.unanswered()) {
      if (renewer.streams(id) == this) {
        due.addAll(renewer.handles(id));
      }
    }
  }

  /** Closes all streams. A later call of {@link #start} opens a new stream. */
  void end(String reason) {
    reopener.cancel();
    trial.cancel();
    List<RenewalStream> open = new ArrayList<>(timedOutStreams);
    open.addAll(streams());
    current = null;
    timedOutStreams.clear();
    due.clear();
    open.forEach(old -> old.cancel(reason));
  }
}
