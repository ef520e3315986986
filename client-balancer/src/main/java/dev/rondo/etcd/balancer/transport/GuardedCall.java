package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.internal.runtime.NettyThreadLocals;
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
 * A gRPC call whose listener is closed exactly once, whatever happens to the underlying call. If
 * the underlying call throws, this call fails instead of propagating the exception. {@link #end}
 * closes the listener even if gRPC has no working thread left to do so.
 */
public final class GuardedCall<Q, R> extends ClientCall<Q, R> {
  /**
   * gRPC's own description for a call that it has cancelled because parsing or handling a response
   * threw an exception.
   */
  public static final String UNREADABLE = "Failed to read message.";

  private final Function<Throwable, Status> explain;
  private final @Nullable Executor executor;
  private final @Nullable CallAttempt attempt; // null for probes
  private @Nullable ClientCall<Q, R> call;
  private @Nullable Throwable creationFailure; // set if creating the underlying call threw
  private volatile @Nullable Listener<R> listener;
  private volatile boolean isCancelled;
  private volatile boolean isOver;

  /**
   * Creates a call.
   *
   * @param explain converts an exception into the status with which the call fails
   * @param make creates the underlying call. If it throws, this call fails when it is started
   */
  GuardedCall(
      CallOptions options,
      Function<Throwable, Status> explain,
      Function<GuardedCall<Q, R>, ClientCall<Q, R>> make) {
    this.executor = options.getExecutor();
    this.attempt = CallAttempt.of(options);
    this.explain = explain;
    boolean needsRemoval = NettyThreadLocals.needsRemoval();
    try {
      call = make.apply(this);
    } catch (Throwable e) {
      creationFailure = e;
    } finally {
      NettyThreadLocals.removeIf(needsRemoval);
    }
  }

  @Override
  public void start(Listener<R> listener, Metadata headers) {
    this.listener = listener;
    Throwable thrown = creationFailure;
    if (thrown != null) {
      end(explain.apply(thrown));
    } else if (!run(below -> below.start(new Once(listener), headers))) {
      end(Status.CANCELLED); // cancelled by another thread before gRPC got the listener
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
      boolean needsRemoval = NettyThreadLocals.needsRemoval();
      try {
        below.cancel(message, cause);
      } catch (Throwable e) {
        end(Status.CANCELLED.withDescription(message).withCause(e));
      } finally {
        NettyThreadLocals.removeIf(needsRemoval);
      }
    }
  }

  /**
   * Applies {@code action} to the underlying call. Returns false if the call is already over or
   * cancelled, or if the action throws.
   */
  private boolean run(Consumer<ClientCall<Q, R>> action) {
    ClientCall<Q, R> below = call;
    if (below == null || isOver || isCancelled) { // gRPC throws if an ended call is used
      return false;
    }
    boolean needsRemoval = NettyThreadLocals.needsRemoval();
    try {
      action.accept(below);
      return true;
    } catch (Throwable e) {
      if (!isCancelled) {
        fail(e);
      }
      return false;
    } finally {
      NettyThreadLocals.removeIf(needsRemoval);
    }
  }

  /** Fails the call because of {@code thrown}, and cancels the underlying call. */
  void fail(Throwable thrown) {
    fail(explain.apply(thrown), thrown);
  }

  private void fail(Status why, Throwable thrown) {
    end(why); // before cancel(), or else the listener would get gRPC's CANCELLED status
    cancel(why.getDescription(), thrown);
  }

  /** Fails the call after its listener has thrown, with the same status that gRPC would use. */
  void listenerFailed(Throwable thrown) {
    fail(Status.CANCELLED.withDescription(UNREADABLE).withCause(thrown), thrown);
  }

  /**
   * Closes the listener with {@code why}, regardless of the state of the underlying call. Does
   * nothing if this call has not started or is already over.
   */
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

  /** A listener that ignores messages and further {@code onClose} calls once the call is over. */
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
