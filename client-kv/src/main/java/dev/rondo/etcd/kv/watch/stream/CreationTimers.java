package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The timeouts for creating watches on one stream, which detect that its {@link WatchCreations} are
 * stuck. If a timer expires while the stream is not connected to any member, the timer is
 * restarted, because moving the watches to another stream would not help. Accessed only by tasks of
 * the {@link WatchManager}.
 */
final class CreationTimers {
  /**
   * How long a watch's create request may be queued behind an unanswered create request, before the
   * watch moves to another stream.
   */
  private static final Duration TURN_TIMEOUT = Duration.ofSeconds(1);

  /** The stream that is notified of the timeouts. */
  interface Owner {
    /** Returns the stream's member; empty while the stream is not connected to one. */
    Optional<MemberKey> member();

    /**
     * Called when the server has not responded to a create request in time.
     *
     * @param isReceiving whether the server has sent other messages on the stream during the wait
     */
    void responseTimedOut(boolean isReceiving);

    /** Called when queued watches have waited too long for their create requests to be sent. */
    void turnTimedOut();
  }

  private final TaskLoop tasks;
  private final WatchCreations creations;
  private final Owner stream;
  private @Nullable Timer response; // null if no watch is being created
  private @Nullable Timer turn; // null if no create request is queued
  private boolean isReceiving; // a message has arrived since the response timer was started

  CreationTimers(TaskLoop tasks, WatchCreations creations, Owner stream) {
    this.tasks = tasks;
    this.creations = creations;
    this.stream = stream;
  }

  /** Starts the timers that are needed and are not running yet. */
  void start() {
    if (response == null) {
      awaitResponse();
    }
    if (turn == null && creations.isAnyWaiting()) {
      awaitTurn();
    }
  }

  void stop() {
    Timer.stop(response);
    response = null;
    Timer.stop(turn);
    turn = null;
  }

  /** Called for each message of the stream. */
  void messageReceived() {
    isReceiving = true;
  }

  private void awaitResponse() {
    isReceiving = false;
    response =
        creations
            .timeout()
            .map(timeout -> tasks.after(timeout, this::responseTimedOut))
            .orElse(null);
  }

  private void responseTimedOut() {
    response = null;
    if (stream.member().isEmpty()) {
      awaitResponse();
    } else {
      stream.responseTimedOut(isReceiving);
    }
  }

  private void awaitTurn() {
    turn = tasks.after(TURN_TIMEOUT, this::turnTimedOut);
  }

  private void turnTimedOut() {
    turn = null;
    if (stream.member().isEmpty()) {
      awaitTurn();
    } else {
      stream.turnTimedOut();
    }
  }
}
