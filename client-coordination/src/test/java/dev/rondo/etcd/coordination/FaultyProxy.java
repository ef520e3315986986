package dev.rondo.etcd.coordination;

import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseOp;
import dev.rondo.etcd.wire.TxnResponse;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Imitates a proxy that loses or damages responses. A test switches each fault on and off through a
 * field. Not thread-safe, so it needs simulated time.
 */
final class FaultyProxy implements ClientInterceptor {
  /** Drops each watch response that has events. */
  boolean dropsEvents;

  /** Is given the delivery of each watch response that has events, and may put it off. */
  Executor eventDelivery = Runnable::run;

  /** Removes the previous values from watch events. */
  boolean removesPreviousValues;

  /** Never completes a transaction that has deleted a key. */
  boolean withholdsDeletionResponses;

  /** Fails the reads of keys that have this prefix, except watch heartbeats. */
  @Nullable String failsReadsUnder;

  /** Changes the result of each read, also within a transaction. */
  Consumer<RangeResponse.Builder> changesReads = read -> {};

  int droppedResponses;
  int failedReads;

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new FaultyCall<>(next.newCall(method, options));
  }

  private final class FaultyCall<Q, R> extends SimpleForwardingClientCall<Q, R> {
    private boolean isHeartbeat;
    private boolean isFailing;
    private boolean isWithheld;

    FaultyCall(ClientCall<Q, R> call) {
      super(call);
    }

    @Override
    public void sendMessage(Q message) {
      isFailing =
          failsReadsUnder != null
              && !isHeartbeat
              && message instanceof RangeRequest read
              && read.getKey().toStringUtf8().startsWith(failsReadsUnder);
      super.sendMessage(message);
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
      isHeartbeat = headers.keys().contains("rondo-heartbeat");
      super.start(new Responses(listener), headers);
    }

    private final class Responses extends SimpleForwardingClientCallListener<R> {
      Responses(Listener<R> listener) {
        super(listener);
      }

      @Override
      public void onMessage(R message) {
        isWithheld =
            withholdsDeletionResponses
                && message instanceof TxnResponse txn
                && txn.getResponsesList().stream().anyMatch(ResponseOp::hasResponseDeleteRange);
        if (message instanceof WatchResponse events && events.getEventsCount() > 0) {
          onEvents(events);
        } else if (!isFailing) {
          super.onMessage(changed(message));
        }
      }

      @SuppressWarnings("unchecked") // each result has the type of the message
      private R changed(R message) {
        if (message instanceof RangeResponse read) {
          RangeResponse.Builder changed = read.toBuilder();
          changesReads.accept(changed);
          return (R) changed.build();
        }
        if (message instanceof TxnResponse txn) {
          TxnResponse.Builder changed = txn.toBuilder();
          changed.getResponsesBuilderList().stream()
              .filter(ResponseOp.Builder::hasResponseRange)
              .forEach(op -> changesReads.accept(op.getResponseRangeBuilder()));
          return (R) changed.build();
        }
        return message;
      }

      @SuppressWarnings("unchecked") // R is WatchResponse, because the call has received one
      private void onEvents(WatchResponse response) {
        if (dropsEvents) {
          droppedResponses++;
          request(1);
          return;
        }
        WatchResponse.Builder forwarded = response.toBuilder();
        if (removesPreviousValues) {
          forwarded.getEventsBuilderList().forEach(event -> event.clearPrevKv());
        }
        eventDelivery.execute(() -> super.onMessage((R) forwarded.build()));
      }

      @Override
      public void onClose(Status status, Metadata trailers) {
        if (isFailing) {
          failedReads++;
          super.onClose(Status.INTERNAL, trailers);
        } else if (!isWithheld) {
          super.onClose(status, trailers);
        }
      }
    }
  }
}
