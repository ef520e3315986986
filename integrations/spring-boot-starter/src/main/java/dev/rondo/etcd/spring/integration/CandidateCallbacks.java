package dev.rondo.etcd.spring.integration;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.SmartLifecycleRoleController;

/**
 * Runs the application's code for a term, and reports what it throws.
 *
 * @param source of the events
 */
record CandidateCallbacks(Candidate candidate, ApplicationEventPublisher events, Object source) {
  private static final Logger log = LoggerFactory.getLogger(EtcdLeaderInitiator.class);

  /**
   * Grants the term, waits for its end, and revokes it. The first event comes before {@code
   * onGranted}, because that may block for the whole term.
   *
   * @return the failure of a listener of the grant, or of {@code onGranted}; others are logged
   */
  Optional<RuntimeException> serve(LeaderTerm term) {
    String role = term.getRole();
    Optional<RuntimeException> failure =
        run(
            "a listener of OnGrantedEvent",
            () -> events.publishEvent(new OnGrantedEvent(source, term, role)));
    if (failure.isEmpty()) {
      failure = run("Candidate.onGranted", () -> term.serve(candidate));
      runAndLog("Candidate.onRevoked", () -> candidate.onRevoked(term));
    } else {
      term.yield(); // or it would lead although the endpoints of its role may not have started
    }
    if (!runAndLog(
        "a listener of OnRevokedEvent",
        () -> events.publishEvent(new OnRevokedEvent(source, term, role)))) {
      runAndLog("an endpoint of the role", () -> stopEndpoints(role));
    }
    return failure;
  }

  /** Spring skips the listeners after one that throws, and its own may be among them. */
  void stopEndpoints(String role) {
    if (events instanceof BeanFactory beans) {
      beans
          .getBeanProvider(SmartLifecycleRoleController.class)
          .ifUnique(controller -> controller.stopLifecyclesInRole(role));
    }
  }

  private static boolean runAndLog(String name, Runnable code) {
    Optional<RuntimeException> failure = run(name, code);
    failure.ifPresent(CandidateCallbacks::warn);
    return failure.isEmpty();
  }

  /** A term often ends by an outage or a loss, so calls that fail by these need no stack trace. */
  private static void warn(RuntimeException failure) {
    Throwable thrown = failure.getCause();
    Throwable cause =
        thrown == null || thrown instanceof EtcdException ? thrown : thrown.getCause();
    if (cause instanceof EtcdException known
        && (known.code() == Code.GUARD_FAILED
            || known.code().category() == Code.Category.RETRY_LATER)) {
      log.warn("{}: {}", failure.getMessage(), known.toString());
    } else {
      log.warn(failure.getMessage(), thrown);
    }
  }

  private static Optional<RuntimeException> run(String name, Runnable code) {
    try {
      code.run();
      return Optional.empty();
    } catch (Exception | Error e) { // Kotlin throws checked exceptions without declaring them
      return Optional.of(new IllegalStateException(name + " has thrown an exception", e));
    } finally {
      var unused = Thread.interrupted(); // the next callback may have to wait
    }
  }
}
