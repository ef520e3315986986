package dev.rondo.etcd.lease.watch;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.ReadableKey;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.lease.watch.BoundKeyWatcher.KeyListener;
import dev.rondo.etcd.wire.Event;
import dev.rondo.etcd.wire.WatchCancelRequest;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC stream that carries one watch per bound key. It creates the watches one at a time, for two
 * reasons: each creation response can then be matched to its key, even through a proxy, and the
 * reads that follow each creation are spread out. Confined to the task loop of the {@link
 * BoundKeyWatcher}.
 */
final class BoundKeyStream implements StreamListener<WatchResponse> {

  private final BoundKeyWatcher watcher;
  private final Duration creationTimeout;
  private final RpcStream<WatchRequest> rpc;
  private final Set<Bytes> waiting = new LinkedHashSet<>(); // keys whose watch is not created yet
  private final Map<Bytes, Long> idsByKey = new HashMap<>();
  private final Set<Long> ids = new HashSet<>(); // the values of idsByKey
  private @Nullable Bytes requested; // the key whose create request is in flight, if any
  private @Nullable Timer timeout;
  private long nextId = Rpcs.Watch.FIRST_ID;
  private boolean isClosed;

  BoundKeyStream(BoundKeyWatcher watcher, Calls calls, Duration creationTimeout) {
    this.creationTimeout = creationTimeout;
    this.watcher = watcher;
    this.rpc = calls.open(Rpcs.Watch.STREAM, watcher.tasks(), this);
    rpc.request(1);
  }

  Optional<MemberKey> member() {
    return rpc.member();
  }

  boolean isWatching(Bytes key) {
    return idsByKey.containsKey(key);
  }

  void add(Bytes key) {
    waiting.add(key);
    requestNext();
  }

  void remove(Bytes key) {
    waiting.remove(key);
    Long id = idsByKey.remove(key);
    if (id != null) {
      ids.remove(id);
      cancel(id);
    }
  }

  private void requestNext() {
    if (requested != null || waiting.isEmpty()) {
      return;
    }
    Bytes key = waiting.iterator().next();
    requested = key;
    timeout = watcher.tasks().after(creationTimeout, () -> watcher.timedOut(this));
    // The key is written as a range, so that etcd's gRPC proxy does not merge this watch with an
    // ordinary watch of the key. That watch may have ended because of a compaction.
    rpc.send(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(Wire.bytes(key))
                    .setRangeEnd(Wire.bytes(key.append(Bytes.of((byte) 0))))
                    .setWatchId(nextId++))
            .build());
  }

  private void cancel(long id) {
    rpc.send(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
            .build());
  }

  @Override
  public void onMessage(WatchResponse response) {
    if (isClosed) {
      return;
    }
    rpc.request(1);
    if (response.getCreated() && requested != null) {
      answered(requested, response);
    } else if (response.getCanceled() && ids.contains(response.getWatchId())) {
      watcher.failed(this, null); // the revisions that the watch needs were compacted
    }
    response.getEventsList().forEach(this::changed);
  }

  private void answered(Bytes key, WatchResponse response) {
    Timer.stop(timeout);
    requested = null;
    boolean isWanted = waiting.remove(key);
    if (response.getCanceled()) {
      watcher.refused(key);
    } else if (isWanted) {
      idsByKey.put(key, response.getWatchId());
      ids.add(response.getWatchId());
      rpc.setReadableKey(new ReadableKey(Wire.bytes(key), /* isProxied= */ false));
      rpc.setProgressRequest(
          response.getWatchId() >= Rpcs.Watch.FIRST_ID ? Rpcs.Watch.PROGRESS : null,
          /* fromRevision= */ 0);
      watcher.created(key);
    } else {
      cancel(response.getWatchId());
    }
    requestNext();
  }

  private void changed(Event event) {
    for (KeyListener listener : watcher.listeners(Wire.bytes(event.getKv().getKey()))) {
      if (event.getType() == Event.EventType.PUT) {
        listener.onPut(LeaseId.of(event.getKv().getLease()), Wire.bytes(event.getKv().getValue()));
      } else {
        listener.onPossibleChange();
      }
    }
  }

  @Override
  public void onEnd(@Nullable EtcdException failure) {
    if (!isClosed) {
      watcher.failed(this, failure);
    }
  }

  void close() {
    isClosed = true;
    Timer.stop(timeout);
    rpc.cancel("the bound keys are no longer watched here");
  }
}
