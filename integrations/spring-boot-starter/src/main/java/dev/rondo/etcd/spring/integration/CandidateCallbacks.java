package dev.rondo.etcd.spring.integration;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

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
   * @return false if {@code onGranted} has failed
   */
  boolean serve(LeaderTerm term) {
    String role = term.getRole();
    run(
        "a listener of OnGrantedEvent",
        () -> events.publishEvent(new OnGrantedEvent(source, term, role)));
    boolean hasServed = run("Candidate.onGranted", () -> term.serve(candidate));
    run("Candidate.onRevoked", () -> candidate.onRevoked(term));
    run(
        "a listener of OnRevokedEvent",
        () -> events.publishEvent(new OnRevokedEvent(source, term, role)));
    return hasServed;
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
