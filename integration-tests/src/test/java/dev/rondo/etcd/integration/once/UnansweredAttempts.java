package dev.rondo.etcd.integration.once;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Leaves chosen attempts of exactly-once writes without a response, and keeps them for later. */
final class UnansweredAttempts implements ClientInterceptor {
  /** An attempt for whose response the client waits until the test says that it is lost. */
  static final class HeldAttempt {
    private final boolean isApplied;
    private final CompletableFuture<Runnable> ending = new CompletableFuture<>();
    volatile TxnRequest request;
    volatile TxnResponse response;

    private HeldAttempt(boolean isApplied) {
      this.isApplied = isApplied;
    }

    /** Ends the attempt as a broken connection does. */
    void lose() {
      ending.join().run();
    }
  }

  private final AtomicReference<HeldAttempt> next = new AtomicReference<>();
  private volatile boolean dropsAll;
  private volatile boolean refusesClosings;
  private volatile CompletableFuture<Void> stalledClosing; // null unless closings stall
  volatile TxnRequest lastWrite;

  GrpcTuning tuning() {
    return GrpcTuning.builder().interceptor(this).build();
  }

  /** A write whose first attempt is held. */
  record HeldWrite<T>(HeldAttempt attempt, CompletableFuture<T> future) {
    /** Lets the client retry, and returns the result. */
    T retry() {
      attempt.lose();
      return Blocking.await(future);
    }
  }

  /** Starts a write, and returns when a server has applied its first attempt. */
  <T> HeldWrite<T> applied(Supplier<CompletableFuture<T>> write) {
    return hold(new HeldAttempt(true), write);
  }

  /** Starts a write whose first attempt is delayed, until the test sends it as a late copy. */
  <T> HeldWrite<T> delayed(Supplier<CompletableFuture<T>> write) {
    return hold(new HeldAttempt(false), write);
  }

  private <T> HeldWrite<T> hold(HeldAttempt attempt, Supplier<CompletableFuture<T>> write) {
    next.set(attempt);
    CompletableFuture<T> future = write.get();
    CompletableFuture.anyOf(attempt.ending, future).join();
    assertThat(attempt.ending).isDone();
    return new HeldWrite<>(attempt, future);
  }

  /** Sets whether all attempts are lost on their way to the server. */
  void dropAll(boolean drops) {
    dropsAll = drops;
  }

  /** Sets whether a server refuses to close slots. */
  void refuseClosings(boolean refuses) {
    refusesClosings = refuses;
  }

  /** Lets no request that closes a slot reach the server. The result completes with the first. */
  CompletableFuture<Void> stallClosings() {
    stalledClosing = new CompletableFuture<>();
    return stalledClosing;
  }

  private static boolean isClosing(TxnRequest request) {
    return TextFormat.printer().printToString(request).contains(" VOID");
  }

  private HeldAttempt fateOf(TxnRequest request) {
    if (!TextFormat.printer().printToString(request).contains(" THEN")) {
      return null; // it creates or closes a slot
    }
    lastWrite = request;
    if (!dropsAll) {
      return next.getAndSet(null);
    }
    HeldAttempt dropped = new HeldAttempt(false);
    var unused = dropped.ending.thenAccept(Runnable::run);
    return dropped;
  }

  @Override
  @SuppressWarnings("unchecked") // the method is that for these types
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel channel) {
    return method.equals(KVGrpc.getTxnMethod())
        ? (ClientCall<Q, R>) new TxnCall(channel.newCall(KVGrpc.getTxnMethod(), options))
        : channel.newCall(method, options);
  }

  private final class TxnCall extends SimpleForwardingClientCall<TxnRequest, TxnResponse> {
    private volatile HeldAttempt held;
    private volatile boolean isStalled;

    TxnCall(ClientCall<TxnRequest, TxnResponse> call) {
      super(call);
    }

    @Override
    public void sendMessage(TxnRequest request) {
      if (stalledClosing != null && isClosing(request)) {
        isStalled = true;
        stalledClosing.complete(null);
        return;
      }
      if (refusesClosings && isClosing(request)) {
        super.sendMessage(request.toBuilder().addAllSuccess(request.getSuccessList()).build());
        return; // it puts a key twice
      }
      held = fateOf(request);
      if (held != null) {
        held.request = request;
      }
      super.sendMessage(held == null || held.isApplied ? request : TxnRequest.getDefaultInstance());
    }

    @Override
    public void halfClose() {
      if (!isStalled) {
        super.halfClose();
      }
    }

    @Override
    public void start(Listener<TxnResponse> listener, Metadata headers) {
      super.start(
          new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onMessage(TxnResponse response) {
              if (held == null) {
                listener.onMessage(response);
              } else {
                held.response = response;
              }
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              if (held == null) {
                listener.onClose(status, trailers);
              } else {
                held.ending.complete(
                    () -> listener.onClose(Status.UNAVAILABLE.withDescription("lost"), trailers));
              }
            }
          },
          headers);
    }
  }
}
