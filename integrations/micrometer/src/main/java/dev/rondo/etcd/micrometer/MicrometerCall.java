package dev.rondo.etcd.micrometer;

import dev.rondo.etcd.balancer.observer.AttemptEnd;
import dev.rondo.etcd.balancer.observer.CallEnd;
import dev.rondo.etcd.balancer.observer.CallObservation;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records the attempts and the outcome of one call in the call's Micrometer observation. */
final class MicrometerCall implements CallObservation {
  /**
   * Limits how many failed attempts an observation lists, because a call may have hundreds of them
   * during an outage.
   */
  private static final int MAX_LISTED_FAILURES = 8;

  private final ObservationRegistry registry;
  private final Observation observation;
  private final @Nullable Observation parent;

  // These fields need no lock, because the client never calls onAttempt and onEnd concurrently.
  private final List<String> failures = new ArrayList<>();
  private @Nullable AttemptEnd lastAttempt;
  private int attempts;

  MicrometerCall(
      ObservationRegistry registry, Observation observation, @Nullable Observation parent) {
    this.registry = registry;
    this.observation = observation;
    this.parent = parent;
  }

  @Override
  public void onAttempt(AttemptEnd attempt) {
    attempts++;
    lastAttempt = attempt;
    if (attempt.failure().isPresent() && failures.size() < MAX_LISTED_FAILURES) {
      failures.add(CallTags.status(attempt) + " at " + CallTags.endpoint(attempt));
    }
  }

  @Override
  public void onEnd(CallEnd end) {
    String status = CallTags.status(end);
    observation.lowCardinalityKeyValue(CallTags.STATUS, status);
    observation.highCardinalityKeyValue("etcd.attempts", Integer.toString(attempts));
    if (lastAttempt != null) {
      observation.highCardinalityKeyValue("etcd.endpoint", CallTags.endpoint(lastAttempt));
    }
    if (!failures.isEmpty()) {
      observation.highCardinalityKeyValue("etcd.failed_attempts", String.join(", ", failures));
    }
    if (end.isOutcomeUnknown()) {
      observation.highCardinalityKeyValue("etcd.outcome_unknown", "true");
    }
    if (end.failure().isPresent()) {
      observation.error(new EtcdCallFailed(status));
    }
    observation.stop();
  }

  @Override
  public Runnable wrap(Runnable task) {
    return parent == null || parent.equals(registry.getCurrentObservation())
        ? task
        : () -> parent.scoped(task);
  }

  /**
   * A substitute for the caller's exception, whose message may contain a key. This exception
   * contains only the status.
   */
  private static final class EtcdCallFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    EtcdCallFailed(String status) {
      super(status, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    }
  }
}
