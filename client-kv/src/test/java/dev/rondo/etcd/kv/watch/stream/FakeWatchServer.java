package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.balancer.internal.TokenRejection;
import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.simulation.FakeCalls;
import dev.rondo.etcd.testing.FakeTime;
import dev.rondo.etcd.wire.Event;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A fake cluster of three members that serve watches on one shared store, on fake time.
 *
 * <p>Like etcd, the members answer create requests in order, and send past revisions in batches and
 * then each new revision. They split messages into fragments if {@link #fragment} is set, and never
 * send more messages than the client has requested. A new stream goes to the first member in the
 * client's endpoint list that the client is not avoiding.
 */
public final class FakeWatchServer extends FakeCalls {
  public static final Endpoint A = Endpoint.parse("http://a:2379");
  public static final Endpoint B = Endpoint.parse("http://b:2379");
  public static final Endpoint C = Endpoint.parse("http://c:2379");

  public final ModelStore store = new ModelStore();
  public final List<FakeWatchStream> fakeWatchStreams = new ArrayList<>();
  public final List<RangeRequest> reads = new ArrayList<>();
  Consumer<RangeRequest> beforeRead = read -> {};
  // The next reads fail with these exceptions, one each.
  public final Deque<EtcdException> readFailures = new ArrayDeque<>();
  int maxTokenRenewals = TokenRejection.MAX_TOKEN_RENEWALS;
  public final Set<Endpoint> down = new HashSet<>(); // these members fail every stream
  public final Set<Endpoint> silent = new HashSet<>(); // these members ignore watch requests
  public boolean isConnected = true;
  public boolean choosesIds; // ignore the watch IDs that the client requests, as a proxy does
  // Whether a progress response overtakes earlier changes, as it could in old etcd versions.
  public boolean answersProgressEarly;
  public String version = "3.5.18";
  public boolean tellsAdministratorsOnly;
  long statusMember; // the member ID in status responses; streams always report member ID 0
  CompletableFuture<Void> readsAnswered = CompletableFuture.completedFuture(null);
  // If not 0, the next read is answered by a lagging member that is at this revision.
  public long readBehind;
  public int fragment; // the maximum number of events per message; 0 for no limit
  public int historyBatch = 3; // the maximum number of revisions per batch
  // Imitates the client's size limit for responses: a larger message fails its stream.
  public int maxBytes = Integer.MAX_VALUE;

  /** Called before each message is sent. The callback may end the stream. */
  public BiConsumer<FakeWatchStream, WatchResponse> beforeSending =
      (fakeWatchStream, message) -> {};

  /** Selects the create requests that the server never answers. */
  public Predicate<WatchCreateRequest> hangs = request -> false;

  /**
   * Runs after a watch has been registered, but before the server reads the current revision for
   * the create response.
   */
  public Runnable whenRegistered = () -> {};

  /** Returns the reason for rejecting a create request, or "" to accept the request. */
  public Function<WatchCreateRequest, String> refusal = request -> "";

  private final FakeTime time;
  private final WatchManager manager;

  public FakeWatchServer(FakeTime time) {
    super(new ExecutorScheduler(time, time::nanoTime, () -> 0), List.of(A, B, C));
    this.time = time;
    this.manager = WatchManager.of(this);
  }

  public static EtcdException failure(Code code) {
    return EtcdException.of(
        code, WriteOutcome.NOT_APPLIED, new EtcdException.Call("test", null, 1), "broken", null);
  }

  WatchManager watcher() {
    return manager;
  }

  public List<FakeWatchStream> open() {
    return fakeWatchStreams.stream().filter(fakeWatchStream -> !fakeWatchStream.isOver).toList();
  }

  public FakeWatchStream stream() {
    return open().get(0);
  }

  public int watches() {
    return open().stream().mapToInt(fakeWatchStream -> fakeWatchStream.watches.size()).sum();
  }

  /** Sends the pending changes on all streams, and fails the streams of members that are down. */
  public void pump() {
    List.copyOf(fakeWatchStreams).forEach(FakeWatchStream::pump);
  }

  /** Replaces the client's endpoints, and fails the streams to the endpoints that were removed. */
  @Override
  public void endpoints(List<Endpoint> only) {
    super.endpoints(only);
    for (FakeWatchStream fakeWatchStream : open()) {
      if (!only.contains(fakeWatchStream.endpoint)) {
        fakeWatchStream.end(failure(Code.UNAVAILABLE));
      }
    }
  }

  private final class Watching {
    private final long id;
    private final WatchCreateRequest request;
    private final KeyRange range;
    private long next;

    Watching(long id, WatchCreateRequest request, long next) {
      this.id = id;
      this.request = request;
      this.range =
          new KeyRange(ModelStore.bytes(request.getKey()), ModelStore.bytes(request.getRangeEnd()));
      this.next = next;
    }

    private boolean wants(Event event) {
      return range.contains(ModelStore.bytes(event.getKv().getKey()))
          && !request
              .getFiltersList()
              .contains(
                  event.getType() == Event.EventType.PUT
                      ? WatchCreateRequest.FilterType.NOPUT
                      : WatchCreateRequest.FilterType.NODELETE);
    }

    private boolean isSynced() {
      return next > store.revision();
    }

    /**
     * Returns the events of the next batch of whole revisions, and advances past them. The result
     * may be empty.
     */
    private List<Event> take() {
      List<Event> batch = new ArrayList<>();
      int revisions = 0;
      for (var change : store.from(next, request.getPrevKv()).entrySet()) {
        change.getValue().stream().filter(this::wants).forEach(batch::add);
        next = change.getKey() + 1;
        revisions++;
        if (revisions == historyBatch) {
          return batch;
        }
      }
      next = store.revision() + 1;
      return batch;
    }
  }

  /** One watch stream. This class also plays the member that serves the stream. */
  public final class FakeWatchStream implements RpcStream<WatchRequest> {
    public final Endpoint endpoint;
    public final List<WatchRequest> requests = new ArrayList<>();
    private final Map<Long, Watching> watches = new LinkedHashMap<>();
    private final Deque<WatchResponse> outbox = new ArrayDeque<>();
    private final Executor executor;
    private final StreamListener<WatchResponse> listener;
    private final RestoreDetector.StorePosition begun = history().latest();
    private int credit;
    public boolean isOver;
    public boolean isTokenRejected;
    public String cancelled = "";

    public FakeWatchStream(
        Endpoint endpoint, Executor executor, StreamListener<WatchResponse> listener) {
      this.endpoint = endpoint;
      this.executor = executor;
      this.listener = listener;
    }

    public List<WatchCreateRequest> creates() {
      return requests.stream()
          .filter(WatchRequest::hasCreateRequest)
          .map(WatchRequest::getCreateRequest)
          .toList();
    }

    public long progressRequests() {
      return requests.stream().filter(WatchRequest::hasProgressRequest).count();
    }

    public long cancels() {
      return requests.stream().filter(WatchRequest::hasCancelRequest).count();
    }

    /** Ends the stream with this failure, or normally if {@code failure} is null. */
    public void end(EtcdException failure) {
      if (!isOver) {
        isOver = true;
        watches.clear();
        outbox.clear();
        tell(() -> listener.onEnd(failure));
      }
    }

    /**
     * Runs a listener callback as a separate task. A real client gets callbacks on a thread of its
     * connection, never in the middle of its own call to {@code send}.
     */
    private void tell(Runnable news) {
      time.execute(() -> executor.execute(news));
    }

    public WatchResponse.Builder message(long id) {
      return WatchResponse.newBuilder()
          .setHeader(
              ResponseHeader.newBuilder()
                  .setClusterId(ModelStore.CLUSTER)
                  .setRevision(store.revision()))
          .setWatchId(id);
    }

    public void put(WatchResponse message) {
      outbox.add(message);
      deliver();
    }

    private void deliver() {
      while (credit > 0 && !outbox.isEmpty() && !isOver) {
        WatchResponse message = outbox.remove();
        beforeSending.accept(this, message);
        if (message.getSerializedSize() > maxBytes) {
          end(failure(Code.RESPONSE_TOO_LARGE));
        } else if (!isOver) {
          credit--;
          tell(
              () -> {
                history().observe(begun, message.getHeader(), false);
                listener.onMessage(message);
              });
        }
      }
    }

    private void pump() {
      if (!isOver && down.contains(endpoint)) {
        end(failure(Code.UNAVAILABLE));
      }
      for (Watching watch : List.copyOf(watches.values())) {
        while (!isOver && outbox.isEmpty() && watches.containsValue(watch) && !watch.isSynced()) {
          if (watch.next < store.compacted()) {
            watches.remove(watch.id);
            put(message(watch.id).setCanceled(true).setCompactRevision(store.compacted()).build());
          } else {
            put(watch.id, watch.take());
          }
        }
      }
    }

    private void put(long id, List<Event> batch) {
      int size = fragment == 0 ? Math.max(1, batch.size()) : fragment;
      for (int i = 0; i < batch.size() && !isOver; i += size) {
        int end = Math.min(i + size, batch.size());
        put(
            message(id)
                .addAllEvents(batch.subList(i, end))
                .setFragment(end < batch.size())
                .build());
      }
    }

    /**
     * Sends a progress notification to each watch that has caught up, as etcd does periodically.
     */
    public void progress() {
      pump();
      for (Watching watch : List.copyOf(watches.values())) {
        if (watch.isSynced()) {
          put(message(watch.id).build());
        }
      }
    }

    @Override
    public String reportedVersion() {
      return tellsAdministratorsOnly ? "" : version;
    }

    /** Tells the client to move its watches because the member is shutting down. */
    void planFailover() {
      tell(() -> listener.onFailoverPlanned(() -> end(failure(Code.UNAVAILABLE))));
    }

    /** Tells the client that the balancer is sending a progress request on this stream. */
    void progressRequested() {
      tell(listener::onProgressRequested);
    }

    @Override
    public void send(WatchRequest message) {
      requests.add(message);
      if (isOver || silent.contains(endpoint) || down.contains(endpoint)) {
        return;
      }
      if (message.hasCreateRequest()) {
        if (hangs.test(message.getCreateRequest())) {
          return;
        }
        create(message.getCreateRequest());
      } else if (message.hasCancelRequest()) {
        long id = message.getCancelRequest().getWatchId();
        if (watches.remove(id) != null) {
          put(message(id).setCanceled(true).build());
        }
      } else if (answersProgressEarly) {
        outbox.addFirst(message(-1).build());
        deliver();
      } else {
        pump();
        if (watches.values().stream().allMatch(Watching::isSynced)) {
          put(message(-1).build());
        }
      }
    }

    private void create(WatchCreateRequest request) {
      String reason = refusal.apply(request);
      if (!reason.isEmpty()) {
        put(message(-1).setCreated(true).setCanceled(true).setCancelReason(reason).build());
        return;
      }
      long id = choosesIds ? creates().size() - 1L : request.getWatchId();
      long start = request.getStartRevision();
      watches.put(id, new Watching(id, request, start == 0 ? store.revision() + 1 : start));
      whenRegistered.run();
      put(message(id).setCreated(true).build());
      pump();
    }

    @Override
    public void halfClose() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isReady() {
      return !isOver;
    }

    @Override
    public void request(int count) {
      credit += count;
      deliver();
      pump();
    }

    @Override
    public void cancel(String reason) {
      cancelled = reason;
      end(failure(Code.CANCELLED));
    }

    @Override
    public void tokenRejected(Code code) {
      isTokenRejected = true;
    }

    @Override
    public Optional<MemberKey> member() {
      return isConnected ? Optional.of(MemberKey.unidentified(endpoint)) : Optional.empty();
    }
  }

  @Override
  public int maxTokenRenewals() {
    return maxTokenRenewals;
  }

  @Override
  @SuppressWarnings("unchecked") // this fake only opens watch streams
  public <Q, R> RpcStream<Q> open(Rpc<Q, R> rpc, Executor executor, StreamListener<R> listener) {
    FakeWatchStream fakeWatchStream =
        new FakeWatchStream(nextEndpoint(), executor, (StreamListener<WatchResponse>) listener);
    fakeWatchStreams.add(fakeWatchStream);
    time.execute(fakeWatchStream::pump);
    return (RpcStream<Q>) fakeWatchStream;
  }

  @Override
  @SuppressWarnings("unchecked") // each response has the type that matches its request
  public <Q, R, T> CompletableFuture<T> call(
      Rpc<Q, R> rpc, Q request, Function<? super R, ? extends T> result) {
    if (!(request instanceof RangeRequest read)) {
      if (tellsAdministratorsOnly) {
        return CompletableFuture.failedFuture(failure(Code.PERMISSION_DENIED));
      }
      R status =
          (R)
              StatusResponse.newBuilder()
                  .setHeader(ResponseHeader.newBuilder().setMemberId(statusMember))
                  .setVersion(version)
                  .build();
      return CompletableFuture.completedFuture(result.apply(status));
    }
    reads.add(read);
    beforeRead.accept(read);
    EtcdException failure = readFailures.poll();
    if (failure == null && read.getRevision() > 0 && read.getRevision() < store.compacted()) {
      failure = failure(Code.COMPACTED);
    }
    if (failure != null) {
      return CompletableFuture.failedFuture(failure);
    }
    long last = readBehind > 0 ? readBehind : store.revision();
    readBehind = 0;
    RangeResponse answer = store.answer(read, last);
    history().observe(history().latest(), answer.getHeader(), true);
    return readsAnswered.thenApply(now -> result.apply((R) answer));
  }
}
