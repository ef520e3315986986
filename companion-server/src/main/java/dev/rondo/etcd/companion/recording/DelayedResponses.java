package dev.rondo.etcd.companion.recording;

import dev.rondo.etcd.companion.activity.RecordedCall;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * The calls that a slow member has answered, but whose responses have not left it yet. It needs no
 * timer, because it computes when each response leaves. Not thread-safe.
 */
final class DelayedResponses {
  private final Queue<RecordedCall> held = new ArrayDeque<>(); // each ends when it was answered
  private long delayNanos;
  private boolean paused;
  private long lastChange = System.nanoTime();

  /** Returns false if the member is not slow, so that the response leaves immediately. */
  boolean hold(RecordedCall answered) {
    return delayNanos > 0 && held.add(answered);
  }

  void delay(Duration delay, long now) {
    delayNanos = delay.toNanos();
    lastChange = now;
  }

  void pause() {
    paused = true;
  }

  void resume(long now) {
    paused = false;
    lastChange = now;
  }

  /** Moves the calls whose responses have left to {@code sent}. Call it before each change. */
  void takeSent(long now, List<RecordedCall> sent) {
    while (!paused && !held.isEmpty() && now - held.element().endNanos() >= delayNanos) {
      var call = held.remove();
      long due = call.endNanos() + delayNanos;
      sent.add(until(call, due - lastChange > 0 ? due : lastChange, call.status(), call.reason()));
    }
  }

  /** Returns the held calls, as if they ended now with this status. */
  List<RecordedCall> list(long now, String status, String reason) {
    return held.stream().map(call -> until(call, now, status, reason)).toList();
  }

  /** Forgets the held calls and the pause, but not the delay. */
  void clear() {
    held.clear();
    paused = false;
  }

  private static RecordedCall until(RecordedCall call, long end, String status, String reason) {
    return new RecordedCall(
        call.member(), call.client(), call.method(), call.startNanos(), end, status, reason);
  }
}
