package dev.rondo.etcd.companion.rpc;

import dev.rondo.etcd.companion.error.EtcdErrorException;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * Refuses messages that are too large or malformed, with the same status as etcd. It checks
 * messages before they are parsed, so it needs {@link
 * dev.rondo.etcd.companion.http.UnparsedMessages}.
 *
 * <p>gRPC for Java has a limit of its own, but its status has another text, which etcd clients do
 * not recognize.
 */
final class RequestLimit implements ServerInterceptor {
  private final int maxBytes;

  RequestLimit(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  @Override
  public <RequestT, ResponseT> ServerCall.Listener<RequestT> interceptCall(
      ServerCall<RequestT, ResponseT> call,
      Metadata headers,
      ServerCallHandler<RequestT, ResponseT> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private boolean refused;

      @Override
      public void onMessage(RequestT message) {
        int size = size((InputStream) message);
        if (size > maxBytes) {
          refuse(
              Status.RESOURCE_EXHAUSTED.withDescription(
                  "grpc: received message larger than max (" + size + " vs. " + maxBytes + ")"));
        }
        if (!refused) {
          deliver(message);
        }
      }

      private void deliver(RequestT message) {
        try {
          super.onMessage(message);
        } catch (EtcdErrorException excess) {
          refuse(excess.error().status());
        } catch (StatusRuntimeException unreadable) {
          refuse(
              Status.INTERNAL.withDescription(
                  "grpc: error unmarshalling request: " + unreadable.getStatus().getDescription()));
        }
      }

      private void refuse(Status status) {
        if (!refused) {
          refused = true;
          call.close(status, new Metadata());
        }
      }

      @Override
      public void onHalfClose() {
        if (!refused) {
          super.onHalfClose();
        }
      }
    };
  }

  /**
   * Returns 0 for a compressed message, whose size is unknown here; the engine has its own limit.
   */
  private static int size(InputStream message) {
    try {
      return message instanceof KnownLength ? message.available() : 0;
    } catch (IOException e) {
      throw new UncheckedIOException(
          "internal error: cannot tell the size of a request; this is a bug in the companion", e);
    }
  }
}
