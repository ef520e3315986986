package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.credentials.TokenSource;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.StreamFreshness;
import dev.rondo.etcd.balancer.health.StreamProgress;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.ReadableKey;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.balancer.internal.TokenRejection;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.MonitoredStream;
import dev.rondo.etcd.balancer.transport.PickRequest;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import dev.rondo.etcd.wire.ResponseHeader;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC stream, such as a watch stream, to one endpoint. The stream ends when its endpoint is
 * disconnected or removed from the list, or when the balancer fails it over. It does not reconnect
 * by itself, so its owner must open a new stream.
 *
 * <p>If no authentication token is available yet, the gRPC call starts once a token arrives. Until
 * then, operations such as {@link #send} are queued, and they later run in their original order.
 */
final class GrpcStream<Q, R> extends ClientCall.Listener<R>
    implements RpcStream<Q>, MonitoredStream {
  private final GrpcCalls calls;
  private final Rpc<Q, R> rpc;
  private final Executor executor;
  private final StreamListener<R> listener;
  private final RestoreDetector.StorePosition startPosition;
  private final CallAttempt attempt;
  private final StreamProgress progress = new StreamProgress();
  private final StreamFreshness freshness = new StreamFreshness();
  private final Object sending = new Object(); // gRPC does not allow concurrent sends
  private volatile @Nullable CompletableFuture<Token> pendingToken;
  private volatile @Nullable SentToken token;
  private volatile @Nullable ClientCall<Q, R> call; // null while waiting for a token
  private volatile String cancelled = InFlightCalls.CLOSED;
  private volatile boolean isOver;
  private volatile @Nullable ReadableKey readableKey;
  private volatile @Nullable Q progressRequest;
  private volatile long progressFrom;
  private volatile boolean isStale;
  private boolean isForeign; // another cluster has answered; confined to the executor

  /**
   * The operations that wait for the gRPC call to start; null once all of them have run. Guarded by
   * this.
   */
  private @Nullable List<Consumer<ClientCall<Q, R>>> queue = new ArrayList<>();

  GrpcStream(GrpcCalls calls, Rpc<Q, R> rpc, Executor executor, StreamListener<R> listener) {
    this.calls = calls;
    this.rpc = rpc;
    this.executor = executor;
    this.listener = listener;
    this.startPosition = calls.history().latest();
    this.attempt =
        new CallAttempt(
            new PickRequest(requiredMember(), 0, calls.avoided(), calls.pinned(), true),
            isDownload() ? CallAttempt.Kind.DOWNLOAD : CallAttempt.Kind.STREAM,
            null,
            calls.silenceTimeout());
    if (!isDownload()) {
      attempt.setMonitoredStream(this);
    }
  }

  private boolean isDownload() {
    return rpc.method().getType() == MethodType.SERVER_STREAMING;
  }

  /**
   * Returns which members may serve this stream. A lease renewal stream starts at the leader,
   * because a follower forwards each request to the leader and waits for the response before it
   * reads the next request.
   */
  private RequiredMember requiredMember() {
    if (!rpc.has(Rpc.Trait.LEADER)) {
      return RequiredMember.ANY;
    }
    return !isRenewal() || !calls.avoided().isEmpty()
        ? RequiredMember.VOTERS
        : RequiredMember.LEADER;
  }

  /**
   * Opens the stream or starts to wait for a token, and then registers the stream as in flight. The
   * order matters: a closing connection cancels a stream as soon as it is registered, and gRPC
   * allows a cancellation only after the start.
   */
  void start() {
    TokenSource tokens = calls.tokens();
    Token current = tokens == null ? null : tokens.current();
    if (tokens == null || current != null) {
      open(current);
    } else {
      CompletableFuture<Token> next = tokens.next();
      pendingToken = next;
      var unused = next.whenComplete(this::tokenReceived);
    }
    calls.context().inFlight().addStream(this);
    if (isOver) {
      calls.context().inFlight().removeStream(this); // it ended before addStream
    }
  }

  private void tokenReceived(@Nullable Token found, @Nullable Throwable failure) {
    if (failure == null) {
      open(found);
    } else {
      executor.execute(() -> end(AttemptFailure.ofLogin(failure, cancelled)));
    }
  }

  private void open(@Nullable Token found) {
    token = found == null ? null : new SentToken(calls, found);
    attempt.setToken(found);
    CallOptions options = attempt.addTo(calls.options(rpc).withExecutor(executor));
    ClientCall<Q, R> opened = calls.context().channel().newCall(rpc.method(), options);
    call = opened; // assign before start(), which may call the listener
    opened.start(this, GrpcCalls.headers(rpc, found));
    for (var next = nextQueued(); !next.isEmpty(); next = nextQueued()) {
      next.forEach(operation -> operation.accept(opened));
    }
  }

  private synchronized List<Consumer<ClientCall<Q, R>>> nextQueued() {
    List<Consumer<ClientCall<Q, R>>> next = Objects.requireNonNull(queue);
    queue = next.isEmpty() ? null : new ArrayList<>();
    return next;
  }

  private void whenOpen(Consumer<ClientCall<Q, R>> operation) {
    synchronized (this) {
      if (queue != null) {
        queue.add(operation);
        return;
      }
    }
    operation.accept(Objects.requireNonNull(call));
  }

  @Override
  public void send(Q message) {
    write(open -> open.sendMessage(message));
  }

  @Override
  public void halfClose() {
    write(ClientCall::halfClose);
  }

  private void write(Consumer<ClientCall<Q, R>> operation) {
    whenOpen(
        open -> {
          synchronized (sending) {
            operation.accept(open);
          }
        });
  }

  @Override
  public boolean isReady() {
    ClientCall<Q, R> open = call;
    return open != null && open.isReady();
  }

  @Override
  public void request(int count) {
    whenOpen(open -> open.request(count));
  }

  @Override
  public void cancel(String reason) {
    cancelled = reason;
    whenOpen(open -> open.cancel(reason, null));
    CompletableFuture<Token> next = pendingToken;
    if (next != null) {
      next.cancel(false); // has no effect once there is a token
    }
  }

  @Override
  public Optional<MemberKey> member() {
    return Optional.ofNullable(attempt.member());
  }

  @Override
  public String reportedVersion() {
    MemberHealth health = attempt.health();
    return health == null ? "" : health.version();
  }

  @Override
  public boolean isRenewal() {
    return rpc.kind() != Rpc.Idempotency.READ;
  }

  @Override
  public void setReadableKey(ReadableKey key) {
    readableKey = key;
  }

  @Override
  public @Nullable ReadableKey readableKey() {
    return readableKey;
  }

  @Override
  public void setProgressRequest(@Nullable Q request, long fromRevision) {
    progressFrom = fromRevision;
    progressRequest = request;
  }

  @Override
  public StreamProgress progress() {
    return progress;
  }

  @Override
  public boolean canRequestProgress() {
    return progressRequest != null && calls.history().latest().revision() >= progressFrom;
  }

  @Override
  public boolean needsProgress() {
    MemberHealth health = attempt.health();
    return health != null && health.isL7LoadBalancer() && canRequestProgress();
  }

  @Override
  public void requestProgress() {
    Q request = progressRequest;
    if (request != null) {
      whileOpen(
          () -> {
            listener.onProgressRequested();
            send(request);
          });
    }
  }

  @Override
  public StreamFreshness freshness() {
    return freshness;
  }

  @Override
  public void eventsReceived(long revision) {
    freshness.eventsReceived(revision, calls.scheduler().nanoTime());
  }

  @Override
  public void setPaused(boolean isPaused) {
    freshness.setPaused(isPaused, calls.scheduler().nanoTime());
  }

  @Override
  public OptionalLong currentAt(long next) {
    // etcd's gRPC proxy serves each watch from a stream of its own, which no heartbeat tests. Only
    // the watch's own revision shows how current it is.
    ReadableKey key = readableKey;
    return key != null && key.isProxied() ? freshness.timeBefore(next) : freshness.currentAt(next);
  }

  @Override
  public OptionalLong confirmedAt(MemberHealth health) {
    return health.isL7LoadBalancer() && progressRequest != null
        ? freshness.timeBefore(progress.revision() + 1)
        : health.currentAt();
  }

  @Override
  public long renewalCountsFrom(long sentAt) {
    MemberHealth health = attempt.health();
    return health == null ? sentAt : health.renewalCountsFrom(sentAt);
  }

  @Override
  public int maxParallel(boolean isSlow) {
    AttemptStream stream = attempt.stream();
    if (stream == null
        || !(isSlow || calls.context().channel().mayBeFollower(stream.connection().member()))) {
      return 1;
    }
    // leave the rest for calls and watches
    return Math.max(1, stream.connection().maxStreams() / 8);
  }

  @Override
  public boolean isStale() {
    return isStale;
  }

  @Override
  public boolean isMemberStalled() {
    AttemptStream stream = attempt.stream();
    if (stream == null) {
      return false;
    }
    MemberHealth health = stream.connection().health();
    return isStale || health.isProbed() || health.isDefragmenting();
  }

  @Override
  public void expectMessage() {
    progress.expectMessage();
  }

  @Override
  public void setStale(boolean isStaleNow) {
    if (isStale != isStaleNow) {
      isStale = isStaleNow;
      whileOpen(listener::onStaleChange);
    }
  }

  @Override
  public void adviseFailover(Runnable failOver) {
    whileOpen(() -> listener.onFailoverAdvised(failOver));
  }

  @Override
  public void urgeFailover(Runnable failOver) {
    whileOpen(() -> listener.onFailoverUrged(failOver));
  }

  @Override
  public void planFailover(Runnable failOver) {
    AttemptStream stream = attempt.stream();
    boolean isShutdown = stream != null && stream.connection().hasGoneAway();
    if (isRenewal() ? isShutdown : progressRequest != null) {
      whileOpen(() -> listener.onFailoverPlanned(failOver));
    } else {
      failOver.run();
    }
  }

  /**
   * Runs {@code task} on the stream's executor, unless the stream has ended by then. The task goes
   * through the scheduler first, because the executor may run it inline, and it must not run in
   * gRPC's synchronization context.
   */
  private void whileOpen(Runnable task) {
    calls
        .scheduler()
        .execute(
            () ->
                executor.execute(
                    () -> {
                      if (!isOver) {
                        task.run();
                      }
                    }));
  }

  @Override
  public void tokenRejected(Code code) {
    SentToken sent = token;
    if (sent != null) {
      sent.refused(attempt.member(), code, /* backsOff= */ !isDownload());
    }
  }

  @Override
  public void onReady() {
    listener.onReady();
  }

  @Override
  public void onMessage(R message) {
    ResponseHeader header = rpc.header().apply(message);
    isForeign = isForeign || !calls.context().isOwnCluster(attempt, header);
    if (isForeign) {
      attempt.evict(EndpointConnection.OTHER_CLUSTER);
      return;
    }
    calls.context().channel().observeTerm(header.getRaftTerm());
    calls.history().observe(startPosition, header, false);
    progress.received(header.getRevision());
    listener.onMessage(message);
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    Status ended = isForeign ? EndpointConnection.OTHER_CLUSTER : status;
    end(ended.isOk() ? null : AttemptFailure.of(ended, attempt));
  }

  private void end(@Nullable AttemptFailure failure) {
    isOver = true;
    calls.context().inFlight().removeStream(this);
    listener.onEnd(failure == null ? null : exception(failure));
  }

  /**
   * Returns whether this error is reported as a failover, with a {@code Rotated} event. A rejected
   * token is not: the stream is reopened in that case too, but its member has not failed.
   */
  private boolean isRotation(Code code) {
    return !isDownload()
        && code.category() == Code.Category.RETRY_LATER
        && !TokenRejection.isTokenRejected(code);
  }

  private EtcdException exception(AttemptFailure failure) {
    if (TokenRejection.isTokenRejected(failure.code())) {
      // Handle the rejected token before notifying the listener, which may open another stream.
      tokenRejected(failure.code());
    }
    MemberKey member = failure.member();
    if (member != null) {
      calls.context().channel().refused(member, failure.code());
    }
    var failed = CallFailure.ofStream(calls, rpc.operation(), failure.isLoginFailure() ? 0 : 1);
    if (calls.context().inFlight().isClosed()) {
      return failed.exception(failure, Code.CLOSED, failure.detail());
    }
    if (member != null && isRotation(failure.code())) {
      calls
          .context()
          .events()
          .accept(new ConnectionEvent.Rotated(rpc.operation(), member.endpoint(), failure.code()));
    }
    return failure.isMisconfigured()
        ? failed.misconfigured(failure)
        : failed.exception(failure, failure.code(), failure.detail());
  }
}
