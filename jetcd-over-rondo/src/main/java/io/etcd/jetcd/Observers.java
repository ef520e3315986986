package io.etcd.jetcd;

import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Creates gRPC stream observers from functions.
 *
 * @deprecated this is the name from jetcd 0.5.0; use {@link io.etcd.jetcd.support.Observers}
 */
@Deprecated
public final class Observers {
  private Observers() {}

  /**
   * Returns an observer that passes each value to {@code next}, and ignores errors and completion.
   */
  public static <V> StreamObserver<V> observer(Consumer<V> next) {
    return observer(next, null);
  }

  /**
   * Returns an observer that passes each value to {@code next} and an error to {@code error}, and
   * ignores completion.
   */
  public static <V> StreamObserver<V> observer(Consumer<V> next, Consumer<Throwable> error) {
    return new Builder<V>().onNext(next).onError(error).build();
  }

  /**
   * Opens a bidirectional stream by calling {@code opener} with a response observer, and returns
   * the observer for sending requests.
   */
  public static <T, V> StreamObserver<T> observe(
      Function<StreamObserver<V>, StreamObserver<T>> opener,
      Consumer<V> next,
      Consumer<Throwable> error) {
    return opener.apply(observer(next, error));
  }

  /** Returns a builder for an observer. Any callback that you do not set does nothing. */
  public static <T> Builder<T> builder() {
    return new Builder<>();
  }

  /**
   * Builds an observer.
   *
   * @param <V> the type of the values
   */
  public static final class Builder<V> {
    private final io.etcd.jetcd.support.Observers.Builder<V> current =
        io.etcd.jetcd.support.Observers.builder();

    /** Sets the callback for each value, or null for none. */
    public Builder<V> onNext(Consumer<V> next) {
      current.onNext(next);
      return this;
    }

    /** Sets the callback for an error, or null for none. */
    public Builder<V> onError(Consumer<Throwable> error) {
      current.onError(error);
      return this;
    }

    /** Sets the callback for normal completion, or null for none. */
    public Builder<V> onCompleted(Runnable end) {
      current.onCompleted(end);
      return this;
    }

    /** Returns the observer. */
    public StreamObserver<V> build() {
      return current.build();
    }
  }
}
