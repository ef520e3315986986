package dev.rondo.etcd.companion.service;

import dev.rondo.etcd.companion.auth.Caller;
import dev.rondo.etcd.companion.storage.Interval;
import dev.rondo.etcd.companion.watch.ResponseStream;
import dev.rondo.etcd.companion.watch.ServerWatchStream;
import dev.rondo.etcd.companion.watch.WatchHub;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * etcd's Watch service. Each call is a stream of the {@link WatchHub}.
 *
 * <p>An interceptor that closes a call on its own must not do so while a message is being sent.
 */
public final class WatchService extends WatchGrpc.WatchImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(WatchService.class);

  private final WatchHub hub;
  private final Function<Caller, CompletableFuture<Void>> awaitLogin;
  private final BiConsumer<Caller, Interval> checkRead;

  /**
   * Creates the service of one member.
   *
   * @param awaitLogin completes when the member can know the caller's token
   * @param checkRead throws etcd's refusal if the caller may not read the keys now
   */
  public WatchService(
      WatchHub hub,
      Function<Caller, CompletableFuture<Void>> awaitLogin,
      BiConsumer<Caller, Interval> checkRead) {
    this.hub = hub;
    this.awaitLogin = awaitLogin;
    this.checkRead = checkRead;
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
    var call = (ServerCallStreamObserver<WatchResponse>) responses;
    call.disableAutoRequest();
    var caller = Callers.current();
    var stream =
        hub.open(
            new GrpcResponseStream(call, awaitLogin.apply(caller)),
            keys -> checkRead.accept(caller, keys));
    call.setOnReadyHandler(stream::resume);
    call.setOnCancelHandler(stream::end);
    call.setOnCloseHandler(stream::end);
    return new WatchRequestObserver(stream);
  }

  private record WatchRequestObserver(ServerWatchStream stream)
      implements StreamObserver<WatchRequest> {
    @Override
    public void onNext(WatchRequest request) {
      stream.receive(request);
    }

    @Override
    public void onError(Throwable cause) {
      stream.end();
    }

    /** Does nothing: as in etcd, a client that sends no more requests still receives events. */
    @Override
    public void onCompleted() {}
  }

  private record GrpcResponseStream(
      ServerCallStreamObserver<WatchResponse> call, CompletableFuture<Void> login)
      implements ResponseStream {
    @Override
    public boolean isReady() {
      return call.isReady();
    }

    @Override
    public void send(WatchResponse response) {
      call.onNext(response);
    }

    /**
     * Reads no request before the token can be checked. If that wait fails, the token is refused.
     */
    @Override
    public void request(int count) {
      var unused = login.whenComplete((done, failure) -> call.request(count));
    }

    @Override
    public void fail(RuntimeException cause) {
      try {
        call.onError(cause);
        LOG.warn(
            "a watch stream failed because of an internal error; this is probably a "
                + "bug in the companion",
            cause);
      } catch (IllegalStateException e) {
        // The call was closed concurrently, which is why sending failed.
      }
    }
  }
}
