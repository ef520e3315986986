package dev.rondo.etcd.companion.service;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.wire.LeaderResponse;
import dev.rondo.etcd.wire.Event;
import dev.rondo.etcd.wire.KeyValue;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports the leader of an election and each change of its value. It takes one step at a time, and
 * waits between two steps until the client keeps up. As in etcd, the stream ends without an error
 * if a read is refused.
 */
final class ObserveStream {
  private final QueueCall call;
  private final ByteString name;
  private final ServerCallStreamObserver<LeaderResponse> client;

  /** The step that waits for the client to keep up. */
  private final AtomicReference<@Nullable Runnable> held = new AtomicReference<>();

  private ObserveStream(
      QueueCall call, ByteString name, ServerCallStreamObserver<LeaderResponse> client) {
    this.call = call;
    this.name = name;
    this.client = client;
  }

  static void open(
      QueueCall call, ByteString name, ServerCallStreamObserver<LeaderResponse> client) {
    var stream = new ObserveStream(call, name, client);
    client.setOnCancelHandler(call::cancel);
    client.setOnReadyHandler(stream::proceed);
    stream.findLeader();
  }

  private void findLeader() {
    step(
        () -> call.range(QueueRequests.first(name)),
        first -> {
          long revision = first.getHeader().getRevision();
          if (first.getKvsCount() == 0) {
            awaitCandidate(revision);
          } else {
            send(first.getHeader(), first.getKvs(0));
            follow(first.getKvs(0).getKey(), revision);
          }
        });
  }

  private void awaitCandidate(long revision) {
    var keys = QueueRequests.keys(name);
    var watch =
        WatchCreateRequest.newBuilder()
            .setKey(keys.key())
            .setRangeEnd(keys.end())
            .setStartRevision(revision + 1);
    step(
        () -> call.watch(watch),
        changes -> {
          if (changes.getEventsCount() == 0) {
            findLeader();
          } else {
            var leader = changes.getEvents(0).getKv();
            send(changes, leader);
            follow(leader.getKey(), leader.getModRevision());
          }
        });
  }

  private void follow(ByteString key, long revision) {
    step(
        () ->
            call.watch(WatchCreateRequest.newBuilder().setKey(key).setStartRevision(revision + 1)),
        changes -> {
          var puts =
              changes.getEventsList().stream()
                  .takeWhile(event -> event.getType() == Event.EventType.PUT)
                  .map(Event::getKv)
                  .toList();
          puts.forEach(leader -> send(changes, leader));
          if (changes.getCanceled() || puts.size() < changes.getEventsCount()) {
            findLeader();
          } else {
            follow(key, puts.get(puts.size() - 1).getModRevision());
          }
        });
  }

  private void send(WatchResponse changes, KeyValue leader) {
    send(changes.getHeader().toBuilder().setRevision(leader.getModRevision()).build(), leader);
  }

  private void send(ResponseHeader header, KeyValue leader) {
    client.onNext(LeaderResponse.newBuilder().setHeader(header).setKv(leader).build());
  }

  private <T> void step(Supplier<CompletableFuture<T>> request, Consumer<T> then) {
    held.set(
        () -> {
          var unused =
              call.run(request)
                  .thenAccept(then)
                  .whenComplete(
                      (done, failure) -> {
                        if (failure != null && !client.isCancelled()) {
                          client.onCompleted();
                        }
                      });
        });
    proceed();
  }

  private void proceed() {
    var next = client.isReady() ? held.getAndSet(null) : null;
    if (next != null) {
      next.run();
    }
  }
}
