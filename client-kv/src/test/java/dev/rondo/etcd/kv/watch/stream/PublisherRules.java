package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEndedException;
import dev.rondo.etcd.testing.ScriptedCall;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.wire.Event;
import dev.rondo.etcd.wire.KeyValue;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import java.time.Duration;
import java.util.concurrent.Flow;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.FlowPublisherVerification;

/**
 * Applies the Reactive Streams TCK (its conformance test suite) to the watch publisher.
 *
 * <p>Many TCK tests need a stream that completes, but a watch never completes. As a workaround, the
 * watched key is a number: the server sends that many changes and then reports a compaction, and
 * this class turns the compaction error into {@code onComplete}. All other signals and the
 * subscription are passed on unchanged.
 */
final class PublisherRules extends FlowPublisherVerification<WatchBatch> implements AutoCloseable {
  private static final long SIGNAL_MILLIS = 30_000;
  private static final long SILENCE_MILLIS = 50;
  private static final long POLL_MILLIS = 10;
  private static final long UNTIL_GC_MILLIS = 500;

  /**
   * The maximum number of changes that the server sends to a watch. TCK tests that ask for a longer
   * stream cancel it long before they reach this limit.
   */
  private static final long MAX_CHANGES = 1_000;

  private final ScriptedServer server = ScriptedServer.start();
  private final Connection connection = connect();

  PublisherRules() {
    super(new TestEnvironment(SIGNAL_MILLIS, SILENCE_MILLIS, POLL_MILLIS), UNTIL_GC_MILLIS);
    server.on(WatchGrpc.getWatchMethod(), PublisherRules::serve);
  }

  private Connection connect() {
    return Connection.builder()
        .endpoints(server.endpoint())
        // Keep the liveness check from moving a watch, which the scripted server cannot resume.
        .liveness(Duration.ofHours(1), Duration.ofHours(1))
        .build();
  }

  @Override
  public Flow.Publisher<WatchBatch> createFlowPublisher(long elements) {
    KeyRange count = KeyRange.key(Long.toString(Math.min(elements, MAX_CHANGES)));
    Flow.Publisher<WatchBatch> publisher = KvClient.over(connection).watchPublisher(count);
    return subscriber ->
        publisher.subscribe(subscriber == null ? null : new CompletedByCompaction(subscriber));
  }

  @Override
  public Flow.Publisher<WatchBatch> createFailedFlowPublisher() {
    try (Connection closed = connect()) {
      return KvClient.over(closed).watchPublisher(KeyRange.all());
    }
  }

  private static void serve(WatchRequest request, ScriptedCall<WatchRequest, WatchResponse> call) {
    if (!request.hasCreateRequest()) {
      return;
    }
    WatchCreateRequest create = request.getCreateRequest();
    long last = 1 + Long.parseLong(create.getKey().toStringUtf8());
    call.send(response(create, 1).setCreated(true).build());
    for (long revision = 2; revision <= last; revision++) {
      var written =
          KeyValue.newBuilder()
              .setKey(create.getKey())
              .setCreateRevision(2)
              .setModRevision(revision)
              .setVersion(revision - 1);
      call.send(response(create, revision).addEvents(Event.newBuilder().setKv(written)).build());
    }
    call.send(response(create, last + 2).setCanceled(true).setCompactRevision(last + 2).build());
  }

  private static WatchResponse.Builder response(WatchCreateRequest create, long revision) {
    return WatchResponse.newBuilder()
        .setWatchId(create.getWatchId())
        .setHeader(ResponseHeader.newBuilder().setRevision(revision));
  }

  @Override
  public void close() {
    connection.close();
    server.close();
  }

  private record CompletedByCompaction(Flow.Subscriber<? super WatchBatch> to)
      implements Flow.Subscriber<WatchBatch> {
    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      to.onSubscribe(subscription);
    }

    @Override
    public void onNext(WatchBatch batch) {
      to.onNext(batch);
    }

    @Override
    public void onError(Throwable failure) {
      if (failure instanceof WatchEndedException ended
          && ended.end() instanceof WatchEnd.Compacted) {
        to.onComplete();
      } else {
        to.onError(failure);
      }
    }

    @Override
    public void onComplete() {
      to.onError(new AssertionError("a watch has completed"));
    }
  }
}
