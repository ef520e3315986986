package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a call. It records which endpoints may be used, which one was used, and whether
 * the attempt has left this process.
 *
 * <p>gRPC calls the tracer methods on the transport's event loop. Other threads may read the
 * recorded values at any time; they are final once the call is closed, which happens later on the
 * same event loop.
 */
public final class CallAttempt extends ClientStreamTracer {
  /** The behaviour of an attempt, which decides when it may be moved to another endpoint. */
  public enum Kind {
    /** Expects a response; may be moved if that takes long. */
    READ,
    /** Expects a response; has an unknown outcome if it is disconnected. */
    WRITE,
    /** Blocks its member, which responds to no other request meanwhile; is never evicted. */
    BLOCKING,
    /** Receives a response in many messages; completes on the endpoint where it began. */
    DOWNLOAD,
    /** Lives long, and may be quiet. */
    STREAM
  }

  private static final int GRACE_TICKS = 20;
  private static final CallOptions.Key<CallAttempt> KEY =
      CallOptions.Key.create("dev.rondo.etcd.attempt");

  private final PickRequest request;
  private final Kind kind;
  private final @Nullable PendingWrite write;
  private final @Nullable Duration patience;
  private @Nullable GuardedCall<?, ?> call; // set before the attempt starts
  private @Nullable Runnable onEventLoopEnded; // set with the call
  private volatile @Nullable EndpointConnection connection;
  private volatile @Nullable EndpointConnection streamSource;
  private volatile boolean hasWaited;
  private volatile boolean isEnded;
  private volatile boolean isPicked;
  private volatile boolean isWithdrawn;
  private volatile @Nullable Status evictionReason;
  private volatile boolean isStarted;
  private volatile boolean areHeadersSent;
  private volatile boolean isRefused;
  private boolean isAnswered; // used on the event loop only
  private volatile int start; // in ticks
  private volatile int requestBytes; // 0 once the response begins
  private volatile int receivingSince =
      -1; // the tick in which the current message began to arrive; -1 for none
  private volatile int number; // 0 until the attempt has started
  private int evictionAttempts; // used in the synchronization context

  /** Creates an attempt that is never taken for a lost write. */
  public CallAttempt(PickRequest request, Kind kind) {
    this(request, kind, null, null);
  }

  /**
   * Creates an attempt.
   *
   * @param request which endpoints may be used
   * @param kind the behaviour of the attempt
   * @param write says when the attempt counts as lost; null for never
   * @param patience how long it {@linkplain #waitsForResponse waits} at a silent member; null for
   *     as long as no other one responds
   */
  public CallAttempt(
      PickRequest request, Kind kind, @Nullable PendingWrite write, @Nullable Duration patience) {
    this.patience = patience;
    this.request = request;
    this.kind = kind;
    this.write = write;
  }

  /**
   * Sets the call to cancel when the attempt is evicted.
   *
   * @param onEventLoopEnded runs if gRPC does not end the cancelled call
   */
  public void setCall(GuardedCall<?, ?> call, Runnable onEventLoopEnded) {
    this.call = call;
    this.onEventLoopEnded = onEventLoopEnded;
  }

  /** Returns options that carry this attempt to the balancer. */
  public CallOptions addTo(CallOptions options) {
    return options.withOption(KEY, this);
  }

  public static @Nullable CallAttempt of(CallOptions options) {
    return options.getOption(KEY);
  }

  /** Records that no endpoint could take the attempt, and returns whether that was so before. */
  public boolean markWaiting() {
    boolean before = hasWaited;
    hasWaited = true;
    return before;
  }

  /** Records that the attempt goes to a connection. Returns false if it was withdrawn before. */
  boolean markPicked() {
    isPicked = true;
    return !isWithdrawn;
  }

  /**
   * Keeps the attempt in this process if it still waits for a connection, and returns whether that
   * is so. Unlike a cancel, this takes effect at once.
   */
  public boolean withdraw() {
    isWithdrawn = true;
    return !isPicked;
  }

  /** Returns the endpoint that was used last; null if there was none. */
  public @Nullable Endpoint endpoint() {
    EndpointConnection current = connection;
    return current == null ? null : current.endpoint();
  }

  /**
   * Returns whether the attempt was handed to a transport. If not, none of its bytes were sent,
   * however the call ended.
   */
  public boolean isStarted() {
    return isStarted;
  }

  /**
   * Returns whether the headers were written to the socket. If not, the server cannot have seen the
   * request. That is only certain if the transport itself has closed the call: a call that was
   * cancelled by the client may still be in the transport's queue.
   */
  public boolean areHeadersSent() {
    return areHeadersSent;
  }

  /**
   * Returns whether the server refused the stream, which guarantees that it did not process the
   * request.
   */
  public boolean isRefused() {
    return isRefused;
  }

  /**
   * Returns the connection on which the attempt has a permit for a stream, or waits for one; null
   * if there is none or its server has no limit. Does not change when the call ends.
   */
  public @Nullable EndpointConnection streamSource() {
    return streamSource;
  }

  /** Returns whether the attempt may start on this connection. If not, it waits for a stream. */
  boolean acquireStream(EndpointConnection connection) {
    streamSource = connection;
    boolean isAcquired = connection.permits().acquire(this);
    if (isEnded) { // meanwhile, or an interceptor makes the call again
      connection.releaseStream(this);
      return true;
    }
    return isAcquired;
  }

  /** Leaves the connection on which the attempt has or awaits a stream, to use another one. */
  public void leaveStreamSource() {
    EndpointConnection source = streamSource;
    if (source != null) {
      streamSource = null;
      source.releaseStream(this);
    }
  }

  /** Handles the end of the call, which may never have started. */
  void callEnded() {
    isEnded = true;
    EndpointConnection source = streamSource;
    if (source != null) {
      source.releaseStream(this);
    }
  }

  /** Returns why the attempt was evicted from its endpoint; null if it was not. */
  public @Nullable Status evictionReason() {
    return evictionReason;
  }

  public PickRequest request() {
    return request;
  }

  /** Returns whether the attempt was evicted because the cluster seems to have lost it. */
  public boolean isLost() {
    return write != null && write.isLost();
  }

  @Nullable PendingWrite write() {
    return write;
  }

  /** Returns the number of this attempt, which it draws when it first starts. */
  int number(AtomicInteger numbers) {
    if (number == 0) {
      number = numbers.incrementAndGet() | Integer.MIN_VALUE;
    }
    return number;
  }

  Kind kind() {
    return kind;
  }

  /** Returns whether the attempt outlasts a disconnect, because no retry can take its place. */
  boolean waitsForResponse() {
    return kind == Kind.WRITE
        || kind == Kind.DOWNLOAD
        || (kind == Kind.READ && patience != null && request.pinned() != null);
  }

  @Nullable Duration patience() {
    return patience;
  }

  /** Returns the number of ticks since the attempt was handed to its endpoint. */
  int age(int now) {
    return now - start;
  }

  /**
   * Returns the size of the request; 0 once the response begins, because the request has arrived
   * then.
   */
  int requestBytes() {
    return requestBytes;
  }

  /** Returns whether this is a read that another endpoint may serve, with no response arriving. */
  boolean mayMove(int now) {
    return kind == Kind.READ && request.pinned() == null && receivingTicks(now) < 0;
  }

  /** Returns for how many ticks a message has been arriving; -1 for none. */
  int receivingTicks(int now) {
    int since = receivingSince;
    return since < 0 ? -1 : now - since;
  }

  /**
   * Records that a stream was created for this attempt. If the user has enabled gRPC's retries,
   * there may be several, one after the other.
   */
  void startedOn(EndpointConnection connection, int now) {
    this.connection = connection;
    start = now;
    areHeadersSent = false;
    isRefused = false;
    isAnswered = false;
    requestBytes = 0;
    receivingSince = -1;
    isStarted = true;
    connection.add(this);
  }

  /**
   * Evicts the attempt: cancels it, so that the caller can use another endpoint. Called again at
   * each tick while the attempt is in flight. If gRPC has not ended it after {@code GRACE_TICKS}
   * calls, its event loop has ended or is blocked, and the attempt is ended without gRPC.
   */
  void evict(Status why) {
    evictionAttempts++;
    if (evictionAttempts > GRACE_TICKS) {
      end(why);
      Objects.requireNonNull(onEventLoopEnded).run();
    } else if (call != null) {
      evictionReason(why);
      call.cancel(FailureReason.of(why), null);
    }
  }

  /** Ends the attempt without gRPC. */
  void end(Status why) {
    evictionReason(why);
    if (call != null) {
      call.end(Status.CANCELLED.withDescription(FailureReason.of(why)));
    }
    streamClosed(Status.CANCELLED);
  }

  private void evictionReason(Status why) {
    if (evictionReason == null) {
      evictionReason = why;
    }
  }

  @Override
  public void outboundHeaders() {
    areHeadersSent = true;
  }

  @Override
  public void outboundMessage(int sequence) {
    EndpointConnection current = connection;
    if (kind == Kind.STREAM && current != null) {
      current.expectResponse();
    }
  }

  @Override
  public void outboundWireSize(long bytes) {
    requestBytes = (int) Math.min(bytes, Integer.MAX_VALUE);
  }

  @Override
  public void inboundHeaders() {
    isAnswered = true;
    EndpointConnection current = connection;
    if (current != null) {
      current.received(this);
    }
    requestBytes = 0;
    dataReceived();
  }

  @Override
  public void inboundMessage(int sequence) {
    EndpointConnection current = connection;
    if (current != null) {
      receivingSince = current.now();
    }
  }

  @Override
  public void inboundWireSize(long bytes) { // called for each part of a message
    dataReceived();
  }

  @Override
  public void inboundMessageRead(int sequence, long wireSize, long size) {
    receivingSince = -1;
    dataReceived(); // an empty message has no parts
  }

  @Override
  public void inboundTrailers(Metadata trailers) {
    isAnswered = true;
    dataReceived();
  }

  private void dataReceived() {
    EndpointConnection current = connection;
    if (current != null) {
      current.dataReceived();
    }
  }

  @Override
  public void streamClosed(Status status) {
    isRefused = !isAnswered && FailureReason.isRefusedStream(status);
    EndpointConnection current = connection;
    if (current != null) {
      current.remove(this, status);
    }
  }
}
