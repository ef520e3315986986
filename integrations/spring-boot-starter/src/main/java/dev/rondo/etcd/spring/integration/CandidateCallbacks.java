package dev.rondo.etcd.spring.integration;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.Connection;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.SmartLifecycleRoleController;
import org.springframework.integration.util.CheckedRunnable;

/**
 * Calls the application's {@link Candidate} and event listeners for one leadership term. Each
 * exception is logged immediately, because the next callback may block or exit the JVM.
 */
final class CandidateCallbacks {
  private static final Logger log = LoggerFactory.getLogger(EtcdLeaderInitiator.class);

  private final Candidate candidate;
  private final ApplicationEventPublisher events;
  private final Object source;
  private final LeaderTerm term;
  private final Deque<Runnable> revocation = new ConcurrentLinkedDeque<>(); // steps not started yet

  /**
   * Creates the callbacks for one term.
   *
   * @param source the source of the published events
   */
  CandidateCallbacks(
      Candidate candidate, ApplicationEventPublisher events, Object source, LeaderTerm term) {
    this.candidate = candidate;
    this.events = events;
    this.source = source;
    this.term = term;
  }

  /**
   * Notifies the application that the term has begun, waits for the term to end, and notifies the
   * application again. The {@code OnGrantedEvent} is published before {@code onGranted} is called,
   * because that method may block for the whole term.
   *
   * @return false if {@code onGranted} or an {@code OnGrantedEvent} listener has thrown an
   *     exception
   */
  boolean serve() {
    revocation.add(this::publishRevoked);
    boolean isGranted =
        run(
            "a listener of OnGrantedEvent",
            () -> events.publishEvent(new OnGrantedEvent(source, term, term.getRole())));
    if (isGranted) {
      revocation.addFirst(() -> run("Candidate.onRevoked", () -> candidate.onRevoked(term)));
      isGranted = run("Candidate.onGranted", () -> term.serve(candidate));
    } else {
      term.yield(); // do not stay the leader, because the role's endpoints may not have started
    }
    revoke();
    return isGranted;
  }

  /**
   * Runs the revocation steps that have not started yet. If a callback has called {@code
   * System.exit}, another thread calls this method to run the remaining steps.
   */
  void revoke() {
    for (Runnable step = revocation.poll(); step != null; step = revocation.poll()) {
      step.run();
    }
  }

  private void publishRevoked() {
    if (!run(
        "a listener of OnRevokedEvent",
        () -> events.publishEvent(new OnRevokedEvent(source, term, term.getRole())))) {
      stopEndpoints();
    }
  }

  /**
   * Stops the Spring Integration endpoints that have this term's role. Spring's own listener
   * normally does that. However, when a listener throws an exception, Spring skips the remaining
   * listeners, which may include its own.
   */
  void stopEndpoints() {
    if (events instanceof BeanFactory beans) {
      run(
          "a Spring Integration endpoint with the leader's role",
          () ->
              beans
                  .getBeanProvider(SmartLifecycleRoleController.class)
                  .ifUnique(controller -> controller.stopLifecyclesInRole(term.getRole())));
    }
  }

  /** Returns false if {@code code} has thrown an exception. */
  private static boolean run(String name, CheckedRunnable<?> code) {
    try {
      code.run();
      return true;
    } catch (Throwable e) {
      if (isOnlyEndOfTerm(e)) {
        log.warn(
            "{} has thrown an exception: {}. This is expected when a leader's term "
                + "ends, and usually needs no action",
            name,
            e.toString());
      } else {
        log.warn("{} has thrown an exception; use the stack trace to correct that code", name, e);
      }
      return false;
    } finally {
      var unused = Thread.interrupted(); // clear the flag, so the next callback can block
    }
  }

  /**
   * Returns whether the exception only reflects the end of the term, and so needs no stack trace in
   * the log. A term often ends because of an outage, a lost leadership or a stop, and etcd calls
   * then fail for the same reason. Returns false if an exception from the application wraps the
   * etcd exception or is attached to it.
   */
  private static boolean isOnlyEndOfTerm(Throwable thrown) {
    if (!(thrown instanceof EtcdException known)
        || !Stream.of(known.getSuppressed()).allMatch(CandidateCallbacks::isEarlierAttempt)) {
      return false;
    }
    return switch (known.code()) {
      case CLOSED, LEASE_NOT_FOUND -> true;
      case GUARD_FAILED, CANCELLED ->
          known.getCause() == null || known.getCause() instanceof InterruptedException;
      default -> known.code().category() == Code.Category.RETRY_LATER;
    };
  }

  /**
   * Returns whether a suppressed exception comes from the client itself, which attaches the failed
   * attempts of a call as suppressed exceptions.
   */
  private static boolean isEarlierAttempt(Throwable suppressed) {
    return suppressed.getClass().getName().startsWith(Connection.class.getPackageName() + ".");
  }
}
