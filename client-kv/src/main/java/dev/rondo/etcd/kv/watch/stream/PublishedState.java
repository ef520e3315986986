package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.internal.runtime.Listeners;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.kv.watch.WatchStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The {@link WatchState} of a watch as the application sees it, and the listeners for its changes.
 * This state is separate from the internal {@link WatchPhase}: after a watch has left its stream,
 * the state keeps showing the reason, such as {@code DISCONNECTED} or {@code BEHIND}, until a
 * server has created the watch again. Written by tasks of the {@link WatchManager}, and read by any
 * thread.
 */
final class PublishedState {
  /**
   * A state, and the time at which it began.
   *
   * @param inactiveSince when the watch was last active, or when it started if it has never been
   *     active; meaningless while the state is {@code ACTIVE}
   */
  private record StateSince(WatchState state, long since, long inactiveSince) {}

  private final WatchDelivery delivery;
  private final Listeners<WatchState> listeners = new Listeners<>("state changes");
  private volatile StateSince current;
  private volatile ResponseHeader firstHeader = ResponseHeader.NONE;

  PublishedState(WatchDelivery delivery) {
    this.delivery = delivery;
    this.current = new StateSince(WatchState.STARTING, delivery.now(), delivery.now());
  }

  /** Sets the state, and notifies all listeners if it has changed. */
  void set(WatchState next) {
    if (current.state() != next) {
      long now = delivery.now();
      long inactiveSince = current.state() == WatchState.ACTIVE ? now : current.inactiveSince();
      current = new StateSince(next, now, inactiveSince);
      listeners.publish(next);
    }
  }

  WatchState get() {
    WatchState known = current.state();
    return delivery.isClosed() && known != WatchState.ENDED ? WatchState.CLOSED : known;
  }

  void created(ResponseHeader header) {
    if (firstHeader.equals(ResponseHeader.NONE)) {
      firstHeader = header;
    }
  }

  ResponseHeader firstHeader() {
    return firstHeader;
  }

  /** Returns the status; empty if the watch was closed or has ended. */
  Optional<WatchStatus> status() {
    StateSince known = current;
    if (delivery.isClosed() || known.state() == WatchState.ENDED) {
      return Optional.empty();
    }
    WatchBuffer.Backlog backlog = delivery.buffer().backlog();
    return Optional.of(
        new WatchStatus(
            delivery.keys(),
            known.state(),
            delivery.buffer().consumed(),
            backlog.events(),
            backlog.bytes(),
            backlog.age(),
            known.state() == WatchState.ACTIVE ? Duration.ZERO : timeSince(known.inactiveSince()),
            staleness()));
  }

  Duration staleness() {
    return timeSince(delivery.buffer().currentAt());
  }

  Optional<Duration> disconnectedFor() {
    StateSince known = current;
    boolean isCutOff =
        known.state() == WatchState.DISCONNECTED || known.state() == WatchState.RESYNCING;
    return isCutOff && !delivery.isClosed()
        ? Optional.of(timeSince(known.since()))
        : Optional.empty();
  }

  private Duration timeSince(long then) {
    return Duration.ofNanos(Math.max(0, delivery.now() - then));
  }

  /** Adds a state listener. It is called on {@code executor}, for one state change at a time. */
  Subscription addListener(Consumer<WatchState> listener, Executor executor) {
    return listeners.add(
        listener, new SerialExecutor(executor, "the listener for the state of a watch"));
  }
}
