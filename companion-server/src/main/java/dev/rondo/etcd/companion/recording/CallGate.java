package dev.rondo.etcd.companion.recording;

import io.grpc.Context;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the steps of calls from the services of a paused member, and runs them later in their
 * order. A step never overtakes or overlaps one that was held. This class is thread-safe.
 */
final class CallGate {
  private static final Logger log = LoggerFactory.getLogger(CallGate.class);

  private record HeldStep(Runnable action, boolean isCleanup) {}

  private final Queue<HeldStep> held = new ArrayDeque<>(); // guarded by this
  private volatile boolean shut; // set under the lock

  synchronized void shut() {
    shut = true;
  }

  boolean isShut() {
    return shut;
  }

  /** Runs a step now, or when the gate opens. */
  void pass(Runnable step) {
    if (!shut || !hold(step, false)) {
      step.run();
    }
  }

  /** As {@link #pass}, for a step that must run even if the others are discarded. */
  void passCleanup(Runnable step) {
    if (!shut || !hold(step, true)) {
      step.run();
    }
  }

  private synchronized boolean hold(Runnable step, boolean isCleanup) {
    return shut && held.add(new HeldStep(Context.current().wrap(step), isCleanup));
  }

  /** Drops the held steps, except those that clean up. */
  synchronized void discard() {
    held.removeIf(step -> !step.isCleanup());
  }

  /** Runs the held steps, and those that arrive meanwhile. For one thread at a time. */
  void open() {
    for (var step = next(); step != null; step = next()) {
      try {
        step.action().run();
      } catch (RuntimeException e) {
        log.debug("a call was closed while it was held", e);
      }
    }
  }

  private synchronized @Nullable HeldStep next() {
    shut = !held.isEmpty();
    return held.poll();
  }
}
