package dev.rondo.etcd.spring.integration;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.SmartLifecycleRoleController;

/**
 * Runs the application's code for a term, and logs what it throws.
 *
 * @param source of the events
 */
record CandidateCallbacks(Candidate candidate, ApplicationEventPublisher events, Object source) {
  private static final Logger log = LoggerFactory.getLogger(EtcdLeaderInitiator.class);

  /**
   * Grants the term, waits for its end, and revokes it. The first event comes before {@code
   * onGranted}, because that may block for the whole term.
   *
   * @return false if a listener of the grant, or {@code onGranted}, has failed
   */
  boolean serve(LeaderTerm term) {
    String role = term.getRole();
    boolean isPublished =
        run(
            "a listener of OnGrantedEvent",
            () -> events.publishEvent(new OnGrantedEvent(source, term, role)));
    boolean hasServed = isPublished && run("Candidate.onGranted", () -> term.serve(candidate));
    if (isPublished) {
      run("Candidate.onRevoked", () -> candidate.onRevoked(term));
    } else {
      term.yield(); // or it would lead although the endpoints of its role may not have started
    }
    if (!run(
        "a listener of OnRevokedEvent",
        () -> events.publishEvent(new OnRevokedEvent(source, term, role)))) {
      run("an endpoint of the role", () -> stopEndpoints(role));
    }
    return hasServed;
  }

  /** Spring skips the listeners after one that throws, and its own may be among them. */
  private void stopEndpoints(String role) {
    if (events instanceof BeanFactory beans) {
      beans
          .getBeanProvider(SmartLifecycleRoleController.class)
          .ifUnique(controller -> controller.stopLifecyclesInRole(role));
    }
  }

  private static boolean run(String name, Runnable code) {
    try {
      code.run();
      return true;
    } catch (Exception | Error e) { // Kotlin throws checked exceptions without declaring them
      log.warn("{} has thrown an exception", name, e);
      return false;
    } finally {
      var unused = Thread.interrupted(); // the next callback and the resignation may have to wait
    }
  }
}
