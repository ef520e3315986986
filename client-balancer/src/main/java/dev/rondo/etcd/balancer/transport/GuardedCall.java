package dev.rondo.etcd.balancer.transport;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call that ends exactly once. If the underlying call throws, this one ends, and {@link #end}
 * ends it even if gRPC has no thread left to do so.
 */
public final class GuardedCall<Q, R> extends ClientCall<Q, R> {
  /** How gRPC describes a call that it has cancelled because of a response. */
  public static final String UNREADABLE = "Failed to read message.";

  private final Function<Throwable, Status> explain;
  private final @Nullable Executor executor;
  private final @Nullable CallAttempt attempt; // null for probes
  private @Nullable ClientCall<Q, R> call;
  private @Nullable Throwable creationFailure; // why there is no underlying call
  private volatile @Nullable Listener<R> listener;
  private volatile boolean isCancelled;
  private volatile boolean isOver;

  /**
   * Creates a call.
   *
   * @param explain returns the status for an exception
   * @param make returns the underlying call. If it throws, this call fails when it starts
   */
  GuardedCall(
      CallOptions options,
      Function<Throwable, Status> explain,
      Function<GuardedCall<Q, R>, ClientCall<Q, R>> make) {
    this.executor = options.getExecutor();
    this.attempt = CallAttempt.of(options);
    this.explain = explain;
    try {
      call = make.apply(this);
    } catch (Throwable e) {
      creationFailure = e;
    }
  }

  @Override
  public void start(Listener<R> listener, Metadata headers) {
    this.listener = listener;
    Throwable thrown = creationFailure;
    if (thrown != null) {
      end(explain.apply(thrown));
    } else if (!run(below -> below.start(new Once(listener), headers))) {
      end(Status.CANCELLED); // by another thread, and gRPC does not know the listener
    }
  }

  @Override
  public void sendMessage(Q message) {
    run(below -> below.sendMessage(message));
  }

  @Override
  public void halfClose() {
    run(ClientCall::halfClose);
  }

  @Override
  public void request(int count) {
    run(below -> below.request(count));
  }

  @Override
  public boolean isReady() {
    ClientCall<Q, R> below = call;
    return below != null && below.isReady();
  }

  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {
    isCancelled = true;
    ClientCall<Q, R> below = call;
    if (below != null) {
      try {
        below.cancel(message, cause);
      } catch (Throwable e) {
        end(Status.CANCELLED.withDescription(message).withCause(e));
      }
    }
  }

  /** Returns whether the action has run to its end. */
  private boolean run(Consumer<ClientCall<Q, R>> action) {
    ClientCall<Q, R> below = call;
    if (below == null || isOver || isCancelled) { // gRPC throws if a call is used after its end
      return false;
    }
    try {
      action.accept(below);
      return true;
    } catch (Throwable e) {
      if (!isCancelled) {
        fail(e);
      }
      return false;
    }
  }

  /** Ends the call because of {@code thrown}. */
  void fail(Throwable thrown) {
    fail(explain.apply(thrown), thrown);
  }

  private void fail(Status why, Throwable thrown) {
    end(why); // before cancel(), because gRPC would report a cancelled call
    cancel(why.getDescription(), thrown);
  }

  /** Ends the call as gRPC does if the listener throws. */
  void listenerFailed(Throwable thrown) {
    fail(Status.CANCELLED.withDescription(UNREADABLE).withCause(thrown), thrown);
  }

  /** Ends the call for its listener, whatever happens to the underlying call. */
  void end(Status why) {
    Listener<R> told = listener;
    if (told != null && isFirstEnd()) {
      Runnable close = () -> told.onClose(why, new Metadata());
      if (executor == null) {
        close.run();
      } else {
        executor.execute(close);
      }
    }
  }

  boolean isOver() {
    return isOver;
  }

  private boolean isFirstEnd() {
    synchronized (this) {
      if (isOver) {
        return false;
      }
      isOver = true;
    }
    if (attempt != null) {
      attempt.callEnded();
    }
    return true;
  }

  /** Drops messages and further ends after the end of the call. */
  private final class Once extends SimpleForwardingClientCallListener<R> {
    Once(Listener<R> listener) {
      super(listener);
    }

    @Override
    public void onMessage(R message) {
      if (!isOver) {
        super.onMessage(message);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (isFirstEnd()) {
        super.onClose(status, trailers);
      }
    }
  }
}
