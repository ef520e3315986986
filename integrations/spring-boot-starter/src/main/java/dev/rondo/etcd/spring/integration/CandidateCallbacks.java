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
 * Runs the application's code for one term. It logs each exception at once, because the next
 * callback may block or end the JVM.
 */
final class CandidateCallbacks {
  private static final Logger log = LoggerFactory.getLogger(EtcdLeaderInitiator.class);

  private final Candidate candidate;
  private final ApplicationEventPublisher events;
  private final Object source;
  private final LeaderTerm term;
  private final Deque<Runnable> revocation = new ConcurrentLinkedDeque<>(); // steps not started yet

  /**
   * Creates the callbacks of a term.
   *
   * @param source of the events
   */
  CandidateCallbacks(
      Candidate candidate, ApplicationEventPublisher events, Object source, LeaderTerm term) {
    this.candidate = candidate;
    this.events = events;
    this.source = source;
    this.term = term;
  }

  /**
   * Grants the term, waits for its end, and revokes it. The first event comes before {@code
   * onGranted}, because that may block for the whole term.
   *
   * @return false if a listener of the grant or {@code onGranted} has thrown an exception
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
      term.yield(); // or it would lead although the endpoints of its role may not have started
    }
    revoke();
    return isGranted;
  }

  /**
   * Runs the steps of the revocation that have not started yet. If a callback has called {@code
   * System.exit}, another thread continues here.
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

  /** Spring skips the listeners after one that throws, and its own may be among them. */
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
        log.warn("{} has thrown an exception: {}", name, e.toString());
      } else {
        log.warn("{} has thrown an exception", name, e);
      }
      return false;
    } finally {
      var unused = Thread.interrupted(); // the next callback may have to wait
    }
  }

  /**
   * A term often ends by an outage, a loss or a stop, so a call that fails for these reasons needs
   * no stack trace. That does not apply if an exception of the application wraps it or is attached
   * to it.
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

  /** The connection attaches the failed attempts of a call as suppressed exceptions. */
  private static boolean isEarlierAttempt(Throwable suppressed) {
    return suppressed.getClass().getName().startsWith(Connection.class.getPackageName() + ".");
  }
}
