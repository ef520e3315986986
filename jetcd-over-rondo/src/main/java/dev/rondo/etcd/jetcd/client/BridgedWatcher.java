package dev.rondo.etcd.jetcd.client;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.jetcd.call.FailureStyle;
import dev.rondo.etcd.jetcd.call.Messages;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Watch.Listener;
import io.etcd.jetcd.Watch.Watcher;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Requests;
import io.etcd.jetcd.watch.WatchResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Implements jetcd's {@link Watcher} for one watch. It converts the event batches of a Rondo watch
 * to jetcd's responses, and passes them to the application's listener.
 */
final class BridgedWatcher implements Watcher, WatchListener {
  /**
   * Limits the size of the events that one watch buffers for a slow listener. Further events stay
   * on the server.
   */
  private static final long BACKLOG_BYTES = Runtime.getRuntime().maxMemory() / 8;

  /** The estimated memory overhead of one event, not counting its key and value. */
  private static final int EVENT_BYTES = 256;

  private final OpenStreams<Watcher> open;
  private final WatchOption option;
  private final ByteSequence namespace;
  private final Listener listener;
  private final AtomicBoolean isProgressRequested = new AtomicBoolean();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /**
   * Completes once the outcome of the watch's creation has been reported to the listener, where
   * required. All other callbacks wait for this future. Its result is empty if the creation failed.
   */
  private final CompletableFuture<Optional<Watch>> announced = new CompletableFuture<>();

  BridgedWatcher(
      OpenStreams<Watcher> open, WatchOption option, ByteSequence namespace, Listener listener) {
    this.open = open;
    this.option = option;
    this.namespace = namespace;
    this.listener = listener;
  }

  void start(WatchStarter starter, ByteSequence key) {
    CompletableFuture<Watch> created =
        range(key)
            .map(range -> starter.start(range, this::options, this, ended))
            .orElseGet(() -> CompletableFuture.failedFuture(emptyRange()));
    var unused = created.whenCompleteAsync(this::announce, starter.threads());
  }

  /** Returns the key range to watch, or empty if the range's end is not after its start. */
  private Optional<KeyRange> range(ByteSequence key) {
    GetOption.Builder sameKeys = GetOption.builder().isPrefix(option.isPrefix());
    option.getEndKey().ifPresent(sameKeys::withRange);
    RangeRequest keys = Requests.mapRangeRequest(key, sameKeys.build(), namespace);
    Bytes start = Wire.bytes(keys.getKey());
    Bytes end = Wire.bytes(keys.getRangeEnd());
    try {
      // In a watch request, etcd treats the empty key as the smallest key.
      return Optional.of(new KeyRange(start.isEmpty() ? KeyRange.all().start() : start, end));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static Throwable emptyRange() {
    return EtcdExceptionFactory.newEtcdException(ErrorCode.INTERNAL, Code.EMPTY_WATCH_RANGE.text());
  }

  private void options(WatchOptions options) {
    options.startRevision(Wire.revision(option.getRevision()));
    options.bufferBytes(BACKLOG_BYTES);
    options.bufferEvents((int) Math.min(BACKLOG_BYTES / EVENT_BYTES, Integer.MAX_VALUE / 2));
    options.progressNotify(); // always on, because requestProgress needs it too
    if (option.isPrevKV()) {
      options.prevKv();
    }
    if (option.isNoPut()) {
      options.noPuts();
    } else if (option.isNoDelete()) {
      // Rondo rejects a watch with both filters. If both are set, isWanted drops the deletes.
      options.noDeletes();
    }
  }

  private void announce(@Nullable Watch watch, @Nullable Throwable failure) {
    if (watch == null) {
      end(FailureStyle.forListener(requireNonNull(failure)));
    } else if (option.isCreatedNotify()) {
      deliver(message(watch.header()).setCreated(true));
    }
    announced.complete(Optional.ofNullable(watch));
  }

  @Override
  public void onBatch(WatchBatch batch) {
    announced.join();
    var message = message(batch.header());
    for (WatchEvent event : batch.events()) {
      if (event instanceof WatchEvent.Change change && isWanted(change)) {
        message.addEvents(Messages.of(change));
      }
    }
    if (message.getEventsCount() > 0
        || (batch.events().get(0) instanceof WatchEvent.Progress && takesProgress())) {
      deliver(message);
    }
  }

  private boolean isWanted(WatchEvent.Change change) {
    return change instanceof WatchEvent.Put || !option.isNoDelete();
  }

  private boolean takesProgress() {
    return isProgressRequested.getAndSet(false) || option.isProgressNotify();
  }

  private static io.etcd.jetcd.api.WatchResponse.Builder message(ResponseHeader header) {
    return io.etcd.jetcd.api.WatchResponse.newBuilder().setHeader(Messages.of(header));
  }

  private void deliver(io.etcd.jetcd.api.WatchResponse.Builder message) {
    if (!isClosed()) {
      Callbacks.run(() -> listener.onNext(new WatchResponse(message.build(), namespace)));
    }
  }

  @Override
  public void onEnd(WatchEnd end) {
    announced.join();
    end(end instanceof WatchEnd.ConnectionClosed ? null : WatchStarter.failure(end));
  }

  @Override
  public void requestProgress() {
    isProgressRequested.set(true);
    var unused = announced.thenAccept(watch -> watch.ifPresent(Watch::requestProgress));
  }

  @Override
  public boolean isClosed() {
    return ended.isDone();
  }

  @Override
  public void close() {
    end(null);
  }

  private void end(@Nullable Throwable failure) {
    if (!open.remove(this)) {
      return;
    }
    ended.complete(null);
    if (failure != null) {
      Callbacks.run(() -> listener.onError(failure));
    }
    Callbacks.run(listener::onCompleted);
  }
}
