package dev.rondo.etcd.integration.batch;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Environment;
import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.balancer.transport.MemberProbe;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import io.etcd.jetcd.Watch.Listener;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Makes the calls of one client gather, however busy the machine is: it stops the client's clock,
 * and holds responses back. Sockets and servers are real. It also records the transactions.
 */
final class Gathering implements Environment, ClientInterceptor {
  private static final Duration LONGEST_WAIT = Duration.ofMillis(10);

  private final Queue<TxnRequest> transactions = new ConcurrentLinkedQueue<>();
  private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);
  private volatile Runnable onLostResponse; // null if none is to be lost
  private volatile Status lossStatus;
  private long offset; // guarded by this
  private Long stoppedAt; // likewise; null while the clock runs

  Etcd connect(ConnectionBuilder<Etcd> builder) {
    Etcd etcd =
        builder
            .batching()
            .environment(this)
            .grpc(GrpcTuning.builder().interceptor(this).build())
            .build();
    etcd.awaitReady(PATIENCE);
    etcd.kv().get("a/connected"); // logs in, which a member may need to show its version
    await().until(Calls.over(etcd.connection())::areVersionsKnown); // until then, gets go alone
    return etcd;
  }

  /** Makes {@code count} calls at one moment. The first few find nothing to wait for. */
  <T> List<CompletableFuture<T>> burst(int count, IntFunction<CompletableFuture<T>> call) {
    List<CompletableFuture<T>> calls = gather(count, call);
    release();
    CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
        .exceptionally(failure -> null)
        .join();
    return calls;
  }

  /** Makes calls as {@link #burst} does, and leaves them waiting until {@link #release}. */
  <T> List<CompletableFuture<T>> gather(int count, IntFunction<CompletableFuture<T>> call) {
    transactions.clear();
    stopClock();
    advance(LONGEST_WAIT); // so that no request of an earlier burst holds these calls back
    released = new CompletableFuture<>();
    return IntStream.range(0, count).mapToObj(call).toList();
  }

  void release() {
    released.complete(null);
    startClock();
  }

  /** Lets time pass, while the responses to earlier calls stay held. Returns what releases them. */
  Runnable releaseLaterCalls() {
    CompletableFuture<Void> earlier = released;
    released = CompletableFuture.completedFuture(null);
    startClock();
    return () -> earlier.complete(null);
  }

  /** Loses the response to the next batch, and runs {@code meanwhile} before it ends. */
  void loseResponseOfBatch(Runnable meanwhile) {
    loseResponseOfBatch(meanwhile, Status.UNAVAILABLE);
  }

  void loseResponseOfBatch(Runnable meanwhile, Status as) {
    lossStatus = as;
    onLostResponse = meanwhile;
  }

  /** Returns all transactions since the last burst began. */
  List<TxnRequest> transactions() {
    return List.copyOf(transactions);
  }

  /** Returns the transactions with several keys of the application since the last burst began. */
  List<TxnRequest> batches() {
    return transactions.stream().filter(Gathering::isBatch).toList();
  }

  private static boolean isBatch(TxnRequest txn) {
    return txn.getSuccessList().stream().filter(op -> !key(op).contains("slots/")).count() > 1;
  }

  static String key(RequestOp op) {
    return op.getRequestPut()
        .getKey()
        .concat(op.getRequestRange().getKey())
        .concat(op.getRequestDeleteRange().getKey())
        .toStringUtf8();
  }

  /** Returns the keys that were in a batch. */
  List<String> batchedKeys() {
    return batches().stream()
        .flatMap(txn -> txn.getSuccessList().stream())
        .map(Gathering::key)
        .toList();
  }

  synchronized void advance(Duration time) {
    offset += time.toNanos();
  }

  private synchronized void stopClock() {
    stoppedAt = System.nanoTime();
  }

  private synchronized void startClock() {
    if (stoppedAt != null) {
      offset -= System.nanoTime() - stoppedAt;
      stoppedAt = null;
    }
  }

  private synchronized long now() {
    return (stoppedAt == null ? System.nanoTime() : stoppedAt) + offset;
  }

  @Override
  public Scheduler newScheduler() {
    var timers = new ScheduledThreadPoolExecutor(1);
    timers.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    return new ExecutorScheduler(timers, this::now, new Random()) {
      @Override
      public Executor callbacks() {
        return task -> new Thread(task, "callback").start();
      }

      @Override
      public void await(Future<?> future, Duration timeout) throws InterruptedException {
        try {
          future.get(Timer.nanos(timeout), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | CancellationException | TimeoutException e) {
          // the caller looks at the future
        }
      }
    };
  }

  @Override
  public ManagedChannelBuilder<?> newChannel(String target) {
    return Grpc.newChannelBuilder(target, InsecureChannelCredentials.create());
  }

  @Override
  public SocketAddress dial(InetSocketAddress address) {
    return new InetSocketAddress(address.getHostString(), address.getPort());
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return "etcdserverpb.KV".equals(method.getServiceName()) && MemberProbe.of(options) == null
        ? new GatheredCall<>(next.newCall(method, options))
        : next.newCall(method, options);
  }

  private final class GatheredCall<Q, R> extends SimpleForwardingClientCall<Q, R> {
    private final CompletableFuture<Void> mayEnd = released;
    private volatile Runnable beforeLoss; // null if the response arrives

    GatheredCall(ClientCall<Q, R> call) {
      super(call);
    }

    @Override
    public void sendMessage(Q request) {
      if (request instanceof TxnRequest txn) {
        transactions.add(txn);
        if (isBatch(txn)) {
          beforeLoss = onLostResponse;
          onLostResponse = null;
        }
      }
      super.sendMessage(request);
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
      super.start(
          new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onClose(Status status, Metadata trailers) {
              var unused =
                  beforeLoss == null
                      ? mayEnd.thenRun(() -> listener.onClose(status, trailers))
                      : mayEnd
                          .thenRunAsync(beforeLoss)
                          .thenRun(() -> listener.onClose(lossStatus, trailers));
            }
          },
          headers);
    }
  }
}
