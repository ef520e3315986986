package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Notices when the {@link WatchCreations} of a stream get no further. The timers start again while
 * no endpoint is connected, because another stream would not help. Accessed only by tasks of the
 * {@link WatchManager}.
 */
final class CreationTimers {
  /** How long a watch waits until the server has created the one before it. */
  private static final Duration TURN_TIMEOUT = Duration.ofSeconds(1);

  /** The stream whose creations are timed. */
  interface Owner {
    /** Returns the member; empty while none is connected. */
    Optional<MemberKey> member();

    /**
     * Called when the server has not responded to a creation in time.
     *
     * @param isReceiving whether it has sent other messages in that time
     */
    void responseTimedOut(boolean isReceiving);

    /** Called when watches have waited too long until they can be requested. */
    void turnTimedOut();
  }

  private final TaskLoop tasks;
  private final WatchCreations creations;
  private final Owner stream;
  private @Nullable Timer response; // null if no watch is being created
  private @Nullable Timer turn; // null if no watch waits until it can be requested
  private boolean isReceiving; // since the timer for the response was started

  CreationTimers(TaskLoop tasks, WatchCreations creations, Owner stream) {
    this.tasks = tasks;
    this.creations = creations;
    this.stream = stream;
  }

  /** Starts the timers that are needed and do not run yet. */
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
