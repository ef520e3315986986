package dev.rondo.etcd.integration.kv;

import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records the responses to keys-only reads, and can hold them back from the client. */
final class ObservedPages implements ClientInterceptor {
  private final List<RangeResponse> pages = new CopyOnWriteArrayList<>();
  private volatile CompletableFuture<Boolean> released = CompletableFuture.completedFuture(true);

  int count() {
    return pages.size();
  }

  int keys() {
    return pages.stream().mapToInt(RangeResponse::getKvsCount).sum();
  }

  /** Returns how many keys etcd has counted for all pages together. */
  long countedKeys() {
    return pages.stream().mapToLong(RangeResponse::getCount).sum();
  }

  int bytes() {
    return pages.stream().mapToInt(RangeResponse::getSerializedSize).sum();
  }

  void hold() {
    released = new CompletableFuture<>();
  }

  void release() {
    released.complete(true);
  }

  void releaseAndHoldNextPage() {
    CompletableFuture<Boolean> current = released;
    hold();
    current.complete(true);
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      private volatile boolean isPage;

      @Override
      public void sendMessage(Q request) {
        isPage = request instanceof RangeRequest range && range.getKeysOnly();
        super.sendMessage(request);
      }

      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              private CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);

              @Override
              public void onMessage(R response) {
                if (isPage) {
                  gate = released; // before the test can see the page
                  pages.add((RangeResponse) response);
                }
                super.onMessage(response);
              }

              @Override
              public void onClose(Status status, Metadata trailers) {
                var unused = gate.thenRun(() -> listener.onClose(status, trailers));
              }
            },
            headers);
      }
    };
  }
}
