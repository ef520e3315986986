package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.RpcStream;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The calls and streams in flight on one connection, and what the close of that connection does to
 * them. Safe for use by many threads.
 */
public final class InFlightCalls {
  static final String CLOSED = "the client was closed";

  private final Runnable onIdle;
  private final AtomicInteger unary = new AtomicInteger();
  private final Set<UnaryCall<?, ?, ?>> retrying =
      Collections.synchronizedSet(new LinkedHashSet<>());
  private final Set<RpcStream<?>> streams = Collections.synchronizedSet(new LinkedHashSet<>());
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private volatile boolean isClosing;

  /**
   * Creates an empty set.
   *
   * @param onIdle called when the last unary call ends after {@link #startClosing}
   */
  public InFlightCalls(Runnable onIdle) {
    this.onIdle = onIdle;
  }

  /**
   * Counts a unary call as in flight. Returns false if the connection accepts no more calls. A
   * follow-up is accepted until the connection is closed, because earlier calls may wait for it.
   */
  boolean enter(boolean isFollowUp) {
    unary.incrementAndGet();
    if (isFollowUp ? isClosed() : isClosing) {
      leave();
      return false;
    }
    return true;
  }

  /** Ends a unary call that {@link #enter} has counted. */
  void leave() {
    if (unary.decrementAndGet() == 0 && isClosing) {
      onIdle.run();
    }
  }

  /** Whether no unary call is in flight. */
  public boolean isIdle() {
    return unary.get() == 0;
  }

  /**
   * Adds a call that must be notified of the close. Returns false if the connection is already
   * closed.
   */
  boolean addRetrying(UnaryCall<?, ?, ?> call) {
    retrying.add(call);
    return !isClosed();
  }

  void removeRetrying(UnaryCall<?, ?, ?> call) {
    retrying.remove(call);
  }

  void addStream(RpcStream<?> stream) {
    streams.add(stream);
    if (isClosing) {
      stream.cancel(CLOSED);
    }
  }

  void removeStream(RpcStream<?> stream) {
    streams.remove(stream);
  }

  /** Accepts no new calls from now on. */
  public void startClosing() {
    isClosing = true;
  }

  public boolean isClosing() {
    return isClosing;
  }

  /** Cancels all streams, and those that are opened later. */
  public void cancelStreams() {
    List.copyOf(streams).forEach(stream -> stream.cancel(CLOSED));
  }

  /** Marks the connection as closed; returns false if it was closed already. */
  public boolean markClosed() {
    isClosing = true;
    return !isClosed.getAndSet(true);
  }

  public boolean isClosed() {
    return isClosed.get();
  }

  /** Ends the calls that wait for their next attempt, whose timers never fire after the close. */
  public void endRetries() {
    List.copyOf(retrying).forEach(UnaryCall::connectionClosed);
  }

  /** Returns the failure of an {@code operation} that was started after the close. */
  public static EtcdException closed(String operation) {
    String detail = CLOSED + ". Keep it open for as long as the application uses etcd";
    return EtcdException.of(Code.CLOSED, WriteOutcome.NOT_APPLIED, operation, detail, null);
  }
}
