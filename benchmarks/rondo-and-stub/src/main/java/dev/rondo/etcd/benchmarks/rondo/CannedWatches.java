package dev.rondo.etcd.benchmarks.rondo;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.benchmarks.watches.WatchKeys;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one stream. The prefix of its key determines which events a watch receives: see
 * {@link WatchKeys}.
 */
final class CannedWatches implements StreamObserver<WatchRequest> {
  private static final long REVISION = 1_000_000;
  private static final ByteString FLOOD = ByteString.copyFromUtf8(WatchKeys.FLOOD);

  private final ServerCallStreamObserver<WatchResponse> responses; // guarded by this
  private final List<PacedWatches> paced;
  private final Map<Long, CannedWatch> watches = new HashMap<>(); // used on the event loop
  private long nextId; // for clients that choose no id; used on the event loop
  private @Nullable CannedWatch flooded; // used on the event loop

  CannedWatches(ServerCallStreamObserver<WatchResponse> responses, List<PacedWatches> paced) {
    this.responses = responses;
    this.paced = paced;
    responses.setOnReadyHandler(this::flood);
    responses.setOnCancelHandler(this::leave);
  }

  @Override
  public void onNext(WatchRequest request) {
    if (request.hasCreateRequest()) {
      create(request.getCreateRequest());
    } else if (request.hasCancelRequest()) {
      cancel(request.getCancelRequest().getWatchId());
    }
  }

  private void create(WatchCreateRequest request) {
    long id = request.getWatchId() == 0 ? nextId++ : request.getWatchId();
    long start = request.getStartRevision();
    CannedWatch watch =
        new CannedWatch(this, id, request.getKey(), start == 0 ? REVISION + 1 : start);
    watches.put(id, watch);
    // With an older revision, a client that resumes would suspect a restore, and hold events back.
    var header = CannedWatch.header(Math.max(REVISION, start - 1));
    send(message(id).setHeader(header).setCreated(true).build());
    paced.forEach(each -> each.offer(watch));
    if (watch.key().startsWith(FLOOD)) {
      flooded = watch;
      flood();
    }
  }

  private void cancel(long id) {
    CannedWatch watch = watches.remove(id);
    if (watch != null) {
      leave(watch);
      send(message(id).setCanceled(true).build());
    }
  }

  private static WatchResponse.Builder message(long id) {
    return WatchResponse.newBuilder().setHeader(CannedWatch.header(REVISION)).setWatchId(id);
  }

  private void flood() {
    while (flooded != null && responses.isReady()) {
      flooded.send(WatchKeys.BATCH);
    }
  }

  /** Called by the event loop and by the timer. */
  synchronized void send(WatchResponse message) {
    if (!responses.isCancelled()) {
      responses.onNext(message);
    }
  }

  private void leave(CannedWatch watch) {
    paced.forEach(each -> each.remove(watch));
    if (watch == flooded) {
      flooded = null;
    }
  }

  private void leave() {
    watches.values().forEach(this::leave);
    watches.clear();
  }

  @Override
  public void onError(Throwable gone) {
    leave();
  }

  @Override
  public void onCompleted() {
    leave();
    synchronized (this) {
      responses.onCompleted();
    }
  }
}
