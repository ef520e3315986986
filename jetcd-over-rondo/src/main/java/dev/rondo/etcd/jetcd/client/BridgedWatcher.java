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

/** One watch, which passes Rondo's batches on as jetcd's responses. */
final class BridgedWatcher implements Watcher, WatchListener {
  /** A watch may keep this much of the heap for a slow listener. More stays on the server. */
  private static final long BACKLOG_BYTES = Runtime.getRuntime().maxMemory() / 8;

  /** What an event takes besides its key and its value. */
  private static final int EVENT_BYTES = 256;

  private final OpenStreams<Watcher> open;
  private final WatchOption option;
  private final ByteSequence namespace;
  private final Listener listener;
  private final AtomicBoolean isProgressRequested = new AtomicBoolean();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Completes when the listener knows of the creation, which comes before all else. */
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

  /** Returns empty if the range ends before it starts. */
  private Optional<KeyRange> range(ByteSequence key) {
    GetOption.Builder sameKeys = GetOption.builder().isPrefix(option.isPrefix());
    option.getEndKey().ifPresent(sameKeys::withRange);
    RangeRequest keys = Requests.mapRangeRequest(key, sameKeys.build(), namespace);
    Bytes start = Wire.bytes(keys.getKey());
    Bytes end = Wire.bytes(keys.getRangeEnd());
    try {
      // etcd takes the empty key of a watch for the smallest one.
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
    options.progressNotify(); // for requestProgress, too
    if (option.isPrevKV()) {
      options.prevKv();
    }
    if (option.isNoPut()) {
      options.noPuts();
    } else if (option.isNoDelete()) { // Rondo refuses both filters: see isWanted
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
