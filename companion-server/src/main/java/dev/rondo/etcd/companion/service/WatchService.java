package dev.rondo.etcd.companion.service;

import dev.rondo.etcd.companion.watch.ResponseStream;
import dev.rondo.etcd.companion.watch.ServerWatchStream;
import dev.rondo.etcd.companion.watch.WatchHub;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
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

  /** Creates the service of one member. */
  public WatchService(WatchHub hub) {
    this.hub = hub;
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
    var call = (ServerCallStreamObserver<WatchResponse>) responses;
    call.disableAutoRequest();
    var stream = hub.open(new GrpcResponseStream(call));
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

  private record GrpcResponseStream(ServerCallStreamObserver<WatchResponse> call)
      implements ResponseStream {
    @Override
    public boolean isReady() {
      return call.isReady();
    }

    @Override
    public void send(WatchResponse response) {
      call.onNext(response);
    }

    @Override
    public void request(int count) {
      call.request(count);
    }

    @Override
    public void fail(RuntimeException cause) {
      try {
        call.onError(cause);
        LOG.warn("A watch stream ended because of an internal error", cause);
      } catch (IllegalStateException e) {
        // The call was closed concurrently, which is why sending failed.
      }
    }
  }
}
