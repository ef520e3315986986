package dev.rondo.etcd.integration.packaging;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.lease.KeptLease;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that failures in application code, such as callbacks and interceptors, break neither their
 * client nor another one.
 */
@Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class ApplicationCodeTest {

  private final SingleMember etcd;
  private final String prefix;
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final CountDownLatch release = new CountDownLatch(1);

  ApplicationCodeTest(SingleMember etcd) {
    this.etcd = etcd;
    this.prefix = etcd.newPrefix();
  }

  @AfterEach
  void close() throws Exception {
    release.countDown();
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private Etcd client(Executor executor) {
    return open(Etcd.builder().endpoints(etcd.cluster().endpoints()).executor(executor).build());
  }

  private Etcd client(ClientInterceptor interceptor) {
    return open(
        Etcd.builder()
            .endpoints(etcd.cluster().endpoints())
            .grpc(GrpcTuning.builder().interceptor(interceptor).build())
            .build());
  }

  private Etcd open(Etcd client) {
    opened.add(client);
    return client;
  }

  private ExecutorService executor(ExecutorService executor) {
    opened.add(executor::shutdownNow);
    return executor;
  }

  private void assertAllClientsWork() {
    etcd.kv().put(prefix + "old", "client");
    try (Etcd fresh = Etcd.builder().endpoints(etcd.cluster().endpoints()).build()) {
      fresh.kv().put(prefix + "new", "client");
    }
  }

  private void block() {
    try {
      release.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @SuppressWarnings("unchecked") // Kotlin code can throw checked exceptions like this
  private static <E extends Throwable> void sneak(Throwable thrown) throws E {
    throw (E) thrown;
  }

  /** The executors that an application may pass to the client. */
  enum ExecutorKind {
    NONE,
    CALLER_RUNS,
    REJECTING
  }

  private Executor executor(ExecutorKind executorKind) {
    return switch (executorKind) {
      case NONE -> executor(Executors.newCachedThreadPool());
      case CALLER_RUNS -> Runnable::run;
      case REJECTING ->
          executor(new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(1)));
    };
  }

  @ParameterizedTest
  @EnumSource
  void closingAClientWithBlockingCallbacksCausesNoDeadlock(ExecutorKind executorKind) {
    List<CompletableFuture<?>> callbacks = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      Etcd closing = client(executor(executorKind));
      closing.kv().put(prefix + "a", "1");
      for (int j = 0; j < 50; j++) {
        callbacks.add(
            closing
                .kv()
                .async()
                .get(prefix + "a")
                .handle((found, failure) -> etcd.kv().get(prefix + "a")));
      }
      closing.close();
    }

    assertAllClientsWork();
    assertThat(CompletableFuture.allOf(callbacks.toArray(CompletableFuture[]::new)))
        .succeedsWithin(PATIENCE);
  }

  @ParameterizedTest
  @EnumSource
  void callbacksThatNeverReturnDoNotBlockOtherCalls(ExecutorKind executorKind) {
    Etcd client = client(executor(executorKind));
    Thread test = Thread.currentThread(); // runs a callback itself if the response was quicker
    Runnable callback =
        () -> {
          if (!Thread.currentThread().equals(test)) {
            block();
          }
        };
    for (int i = 0; i < 20; i++) {
      var unused = client.kv().async().get(prefix + "a").thenRun(callback);
    }

    assertAllClientsWork();
    client.kv().put(prefix + "b", "1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void futuresCompleteAlthoughTheExecutorHasDroppedThem(boolean closesClientFirst) {
    var one = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
    executor(one).execute(this::block);
    Etcd client = client(Runnable::run);
    var put = client.kv().with(call -> call.executor(one)).async().put(prefix + "a", "1");
    await().until(() -> !one.getQueue().isEmpty());
    Etcd other = client(one);
    var get = other.kv().async().get(prefix + "a");
    await().until(() -> one.getQueue().size() >= 2);

    if (closesClientFirst) {
      client.close();
      other.close();
    }
    assertThat(one.shutdownNow()).hasSizeGreaterThanOrEqualTo(2);

    assertThat(put).succeedsWithin(PATIENCE);
    await().until(get::isDone);
  }

  @Test
  void aBusyExecutorDoesNotDelayBlockingCalls() {
    ExecutorService one = executor(Executors.newSingleThreadExecutor());
    one.execute(this::block);
    Etcd client = client(one);
    KvClient kv = client.kv();
    KeyRange range = KeyRange.prefix(prefix);

    kv.watch(range, batch -> {}).close();
    try (KeyCache cache = kv.cache(range);
        var lease = client.leases().selfHealing(Duration.ofSeconds(60))) {
      var put = kv.put(prefix + "a", "1");
      assertThat(cache.awaitRevision(put.header().revision()).get(prefix + "a")).isPresent();
      lease.bind(prefix + "bound", "1");
      client.leases().keepAliveOnce(lease.id());
      lease.unbind(Bytes.utf8(prefix + "bound"));
    }
  }

  @Test
  void listenersKeepReceivingEventsAfterAListenerThrows() {
    List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
    AtomicInteger rejections = new AtomicInteger(1);
    Executor pool = executor(Executors.newCachedThreadPool());
    Etcd client =
        open(
            Etcd.builder()
                .endpoints(etcd.cluster().endpoints())
                .executor(
                    task -> {
                      if (rejections.getAndDecrement() > 0) {
                        throw new RejectedExecutionException("thrown by the test");
                      }
                      pool.execute(task);
                    })
                .listener(
                    event -> {
                      events.add(event);
                      ApplicationCodeTest.<RuntimeException>sneak(new Exception("by the test"));
                    })
                .build());
    KeptLease lease = client.leases().keep(Duration.ofSeconds(9));
    List<Object> heard = new CopyOnWriteArrayList<>();
    lease.onStateChange(
        status -> {
          heard.add(status.state());
          throw new AssertionError("thrown by the test");
        });
    lease.onLoss(heard::add);
    client.connection().replaceEndpoints(List.of("http://127.0.0.1:1"));
    await().until(() -> events.stream().anyMatch(this::isDisconnected));
    client.connection().replaceEndpoints(etcd.cluster().endpoints());

    etcd.leases().revoke(lease.id());

    await().until(() -> heard.size() >= 2);
    assertThat(lease.whenLost()).succeedsWithin(PATIENCE);
  }

  private boolean isDisconnected(ConnectionEvent event) {
    return event instanceof ConnectionEvent.Disconnected;
  }

  /** The step of a call in which an interceptor throws. */
  enum Place {
    NEW_CALL,
    START,
    CLOSE
  }

  @ParameterizedTest
  @EnumSource
  void anInterceptorExceptionFailsOnlyTheAffectedCall(Place place) {
    AtomicReference<String> victim = new AtomicReference<>("etcdserverpb.Maintenance/Status");
    Etcd client = client(new Throwing(place, victim));
    client.awaitReady(PATIENCE);

    for (String method : List.of("etcdserverpb.KV/Put", "etcdserverpb.Maintenance/Status")) {
      victim.set(method);
      Throwable failure = catchThrowable(() -> client.kv().put(prefix + "a", "1"));
      if (method.endsWith("Put")) {
        assertThat(failure)
            .isInstanceOfSatisfying(
                EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.CANCELLED))
            .hasMessageContaining("an interceptor failed (thrown by the test)");
      }
      client.kv().put(prefix + "a", "2");
    }
    assertAllClientsWork();
  }

  /** Throws once, in a call of one method. */
  private record Throwing(Place place, AtomicReference<String> victim)
      implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      boolean isVictim =
          method.getFullMethodName().equals(victim.getAndUpdate(name -> without(method, name)));
      throwAt(Place.NEW_CALL, isVictim);
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          throwAt(Place.START, isVictim);
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                  throwAt(Place.CLOSE, isVictim);
                  super.onClose(status, trailers);
                }
              },
              headers);
        }
      };
    }

    private static String without(MethodDescriptor<?, ?> method, String name) {
      return name.equals(method.getFullMethodName()) ? "" : name;
    }

    private void throwAt(Place now, boolean isVictim) {
      if (isVictim && now == place) {
        throw new IllegalStateException("thrown by the test");
      }
    }
  }

  @Test
  void aWriteSucceedsInACancelledGrpcContext() {
    Context.CancellableContext service = Context.current().withCancellation();
    Context before = service.attach();
    CompletableFuture<?> put;
    try {
      service.cancel(new IllegalStateException("the service has answered"));
      put = etcd.kv().async().put(prefix + "a", "1");
    } finally {
      service.detach(before);
    }

    assertThat(put).succeedsWithin(PATIENCE);
  }

  /** Throws an undeclared checked exception when it decodes {@code bad}. */
  private static final Codec<String> PICKY =
      new Codec<>() {
        @Override
        public Bytes encode(String value) {
          return Bytes.utf8(value);
        }

        @Override
        public String decode(Bytes bytes) {
          if (bytes.utf8().equals("bad")) {
            ApplicationCodeTest.<RuntimeException>sneak(new Exception("thrown by the test"));
          }
          return bytes.utf8();
        }
      };

  @Test
  void aListenerReceivesLaterChangesAfterACodecThrowsACheckedException() {
    KvClient kv = etcd.kv();
    List<String> heard = new CopyOnWriteArrayList<>();
    AtomicReference<Throwable> failure = new AtomicReference<>();
    var watch =
        kv.watch(
            KeyRange.prefix(prefix),
            options -> {},
            new WatchListener() {
              @Override
              public void onBatch(WatchBatch batch) {
                for (WatchEvent event : batch.events()) {
                  heard.add(((WatchEvent.Put) event).kv().value(PICKY));
                }
              }

              @Override
              public void onError(Throwable thrown) {
                failure.set(thrown);
              }
            });

    kv.put(prefix + "a", "bad");
    await().until(() -> failure.get() != null);
    kv.put(prefix + "a", "good");

    await().until(() -> heard.equals(List.of("good")));
    assertThat(failure.get()).isInstanceOf(DecodingException.class);
    watch.close();
    kv.put(prefix + "a", "bad");
    assertThat(kv.async().get(prefix + "a").thenApply(found -> found.orElseThrow().value(PICKY)))
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withCauseInstanceOf(DecodingException.class);
  }
}
