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
 * Tracks the calls and streams that are in flight on one connection, so that closing the connection
 * can wait for them or fail them. This class also holds the connection's state: open, closing or
 * closed. Thread-safe.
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
   * Creates a tracker for an open connection.
   *
   * @param onIdle is called when the last unary call finishes after {@link #startClosing}
   */
  public InFlightCalls(Runnable onIdle) {
    this.onIdle = onIdle;
  }

  /**
   * Counts a unary call as in flight, or returns false if the connection does not accept the call.
   * A follow-up call, such as the next step of an operation, is still accepted while the connection
   * is closing, because earlier calls may be waiting for it.
   */
  boolean enter(boolean isFollowUp) {
    unary.incrementAndGet();
    if (isFollowUp ? isClosed() : isClosing) {
      leave();
      return false;
    }
    return true;
  }

  /**
   * Records that a unary call has finished. Call this method once for each successful {@link
   * #enter}.
   */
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
   * Registers a retrying call, so that {@link #endRetries} can fail it when the connection closes.
   * Returns false if the connection is already closed.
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

  /**
   * Rejects new calls from now on, except for follow-up calls, and cancels each stream that is
   * opened later.
   */
  public void startClosing() {
    isClosing = true;
  }

  public boolean isClosing() {
    return isClosing;
  }

  /**
   * Cancels all open streams. Call {@link #startClosing} first, so that later streams are cancelled
   * too.
   */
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

  /**
   * Fails the calls that are waiting for their next attempt. They would otherwise hang, because
   * timers do not fire after the close.
   */
  public void endRetries() {
    List.copyOf(retrying).forEach(UnaryCall::connectionClosed);
  }

  /** Returns the failure of an {@code operation} that was started after the close. */
  public static EtcdException closed(String operation) {
    String detail = CLOSED + ". Keep it open for as long as the application uses etcd";
    return EtcdException.of(Code.CLOSED, WriteOutcome.NOT_APPLIED, operation, detail, null);
  }
}
