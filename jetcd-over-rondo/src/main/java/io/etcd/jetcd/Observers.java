package io.etcd.jetcd;

import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Makes gRPC observers of functions.
 *
 * @deprecated the name that {@link io.etcd.jetcd.support.Observers} had in jetcd 0.5.0
 */
@Deprecated
public final class Observers {
  private Observers() {}

  /** Returns an observer that ignores how the stream ends. */
  public static <V> StreamObserver<V> observer(Consumer<V> next) {
    return observer(next, null);
  }

  /** Returns an observer that ignores a normal end. */
  public static <V> StreamObserver<V> observer(Consumer<V> next, Consumer<Throwable> error) {
    return new Builder<V>().onNext(next).onError(error).build();
  }

  /** Opens a stream with an observer of its responses, and returns where its requests go. */
  public static <T, V> StreamObserver<T> observe(
      Function<StreamObserver<V>, StreamObserver<T>> opener,
      Consumer<V> next,
      Consumer<Throwable> error) {
    return opener.apply(observer(next, error));
  }

  /** Returns a builder of an observer that ignores everything. */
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

    /** Sets what is called for each value; null for nothing. */
    public Builder<V> onNext(Consumer<V> next) {
      current.onNext(next);
      return this;
    }

    /** Sets what is called for a failure; null for nothing. */
    public Builder<V> onError(Consumer<Throwable> error) {
      current.onError(error);
      return this;
    }

    /** Sets what is called for the normal end; null for nothing. */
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
