package dev.rondo.etcd.cluster.internal;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.balancer.internal.TokenRejection;
import dev.rondo.etcd.balancer.internal.TokenRenewals;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.wire.SnapshotRequest;
import dev.rondo.etcd.wire.SnapshotResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Downloads one snapshot from a member into a {@link SnapshotSink}, and verifies its digest. It is
 * also the future for the result.
 *
 * <p>etcd streams the snapshot in chunks. This class requests the next chunk only after the sink
 * has taken the previous one, so a slow sink needs no memory. It calls the sink in the stream
 * listener, which runs on the connection's own threads.
 */
public final class SnapshotDownload<T> extends OperationFuture<T>
    implements StreamListener<SnapshotResponse> {
  private static final int PAGE_SIZE = 512; // etcd's page sizes are multiples of this
  private static final int DIGEST_SIZE = 32;
  private static final long NOTHING = -1;

  private final Calls calls; // pinned to one endpoint or member
  private final @Nullable String source;
  private final SnapshotSink<T> sink;
  private volatile boolean hasWritten;
  private volatile @Nullable RpcStream<SnapshotRequest> stream; // null until it is opened
  private final AtomicBoolean hasFailed = new AtomicBoolean();
  private volatile long awaited = NOTHING; // number of the awaited chunk, or NOTHING

  // Only the stream listener's callbacks, which run one at a time, access the following fields.
  private final TrailingDigest digest = new TrailingDigest();
  private Optional<String> version = Optional.empty();
  private long requestedChunks;
  private final TokenRenewals tokenRenewals = new TokenRenewals();
  private long size;

  /**
   * Creates a download, which does nothing until {@link #start} is called.
   *
   * @param source describes the endpoint or member to which {@code calls} is pinned, for error
   *     messages; null if {@code calls} may go to any member
   */
  public SnapshotDownload(Calls calls, @Nullable String source, SnapshotSink<T> sink) {
    super(
        Rpcs.Maintenance.SNAPSHOT.operation(),
        WriteOutcome.NOT_APPLIED,
        calls.scheduler(),
        calls.completion());
    this.calls = calls;
    this.source = source;
    this.sink = sink;
  }

  /** Opens the stream and starts the timer that detects a stall. Must be called only once. */
  public void start() {
    open();
    checkProgressLater(NOTHING);
  }

  private void open() {
    var inOrder = new SerialExecutor(calls.background().executor());
    RpcStream<SnapshotRequest> opened = calls.open(Rpcs.Maintenance.SNAPSHOT, inOrder, this);
    stream = opened;
    opened.send(SnapshotRequest.getDefaultInstance());
    opened.halfClose();
    requestChunk(opened);
    // Another thread may have cancelled the download before that thread could see the new stream.
    if (isDone()) {
      opened.cancel("the snapshot was cancelled");
    }
  }

  private void requestChunk(RpcStream<SnapshotRequest> from) {
    awaited = ++requestedChunks;
    from.request(1);
  }

  /**
   * Schedules a check for a stalled download, one call timeout from now. The check fails the
   * download if it is still waiting for the same chunk, and otherwise schedules the next check. No
   * chunk is awaited while one is being written, so a slow disk is not mistaken for an unresponsive
   * server.
   *
   * @param seen the number of the chunk that is awaited now, or {@link #NOTHING}
   */
  private void checkProgressLater(long seen) {
    Duration timeout = calls.settings().timeout();
    calls
        .scheduler()
        .unlessDone(
            this,
            Timer.nanos(timeout),
            () -> {
              long now = awaited;
              if (now == NOTHING || now != seen) {
                checkProgressLater(now);
              } else {
                calls.background().executor().execute(() -> fail(timedOut(timeout)));
              }
            });
  }

  @Override
  public void onMessage(SnapshotResponse message) {
    awaited = NOTHING;
    if (isDone() || hasFailed.get()) {
      return;
    }
    try {
      store(message);
      requestChunk(Objects.requireNonNull(stream));
    } catch (Throwable e) {
      fail(e);
    }
  }

  private void store(SnapshotResponse message) {
    if (!message.getVersion().isEmpty()) {
      version = Optional.of(message.getVersion());
    }
    digest.add(message.getBlob().asReadOnlyByteBuffer());
    size += message.getBlob().size();
    hasWritten = true;
    sink.write(message);
  }

  @Override
  public void onEnd(@Nullable EtcdException failure) {
    awaited = NOTHING;
    if (failure != null && shouldRetryWithNewToken(failure)) {
      open();
      return;
    }
    if (failure != null) {
      fail(failure);
    } else if (!isDone() && !hasFailed.get()) {
      try {
        end(sink.finish(size, checkedDigest(), version), null);
      } catch (Throwable e) {
        fail(e);
      }
    }
  }

  /**
   * Returns whether etcd has rejected the authentication token, and the download should be
   * restarted with a new token. etcd rejects a token before it sends any data, so a download that
   * has already received data is never restarted.
   */
  private boolean shouldRetryWithNewToken(EtcdException failure) {
    return size == 0
        && !isDone()
        && tokenRenewals.tryAnother(failure.code(), TokenRejection.MAX_TOKEN_RENEWALS);
  }

  private Bytes checkedDigest() {
    if (size % PAGE_SIZE != DIGEST_SIZE) {
      throw failure(
          Code.MALFORMED_RESPONSE,
          "the download is incomplete: the server ended the stream after "
              + size
              + " bytes, which is not a whole number of pages plus a digest. Take the snapshot again",
          null);
    }
    Bytes found = digest.found();
    if (!found.equals(digest.expected())) {
      throw failure(
          Code.MALFORMED_RESPONSE,
          "the download is corrupt: its SHA-256 digest should be "
              + digest.expected().hex()
              + ", but was "
              + found.hex()
              + ". Take the snapshot again",
          null);
    }
    return found;
  }

  /**
   * Cancels the stream, lets the sink clean up, and only then fails the future. Failures after the
   * first are ignored.
   */
  private void fail(Throwable failure) {
    if (hasFailed.compareAndSet(false, true)) {
      stop(failure);
      end(null, failure instanceof EtcdException known ? withAdvice(known) : failure);
    }
  }

  private EtcdException withAdvice(EtcdException failure) {
    return hasWritten && !sink.canDiscard()
        ? EtcdException.of(
            failure.code(),
            failure.outcome(),
            operation(),
            failure.reason() + ". " + SnapshotSink.DISCARD_ADVICE,
            failure)
        : failure;
  }

  private void stop(Throwable failure) {
    RpcStream<SnapshotRequest> opened = stream;
    if (opened != null) {
      opened.cancel("the snapshot was cancelled");
    }
    try {
      sink.discard();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  @Override
  protected void stopWork() {
    stop(new CancellationException());
  }

  @Override
  protected EtcdException abandonment(Code code, String detail, Throwable cause) {
    return withAdvice(failure(code, detail, cause));
  }

  private EtcdException timedOut(Duration timeout) {
    return failure(
        Code.DEADLINE_EXCEEDED,
        "the server sent no data for "
            + DurationText.of(timeout)
            + ". Check the member, or use a longer timeout",
        null);
  }

  private EtcdException failure(Code code, String detail, @Nullable Throwable cause) {
    return EtcdException.of(
        code,
        WriteOutcome.NOT_APPLIED,
        new EtcdException.Call(operation(), source, 1),
        detail,
        cause);
  }
}
