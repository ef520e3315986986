package io.etcd.jetcd;

import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.watch.WatchResponse;
import java.io.Closeable;
import java.util.function.Consumer;

/**
 * The client for watches, which report changes to keys. Thread-safe.
 *
 * <pre>{@code
 * Watch.Watcher watcher =
 *     client.getWatchClient().watch(key, response -> print(response.getEvents()));
 * // later
 * watcher.close();
 * }</pre>
 *
 * <p>After a lost connection or a member failure, a watch resumes by itself, on another member if
 * necessary. It delivers each change once.
 */
public interface Watch extends CloseableClient {
  /**
   * Starts watching a key or a key range. This method does not block.
   *
   * <p>If {@code option} has no start revision, the client delays its later calls until a server
   * has created the watch, so that the watch sees their writes. While an endpoint is connected,
   * this delay is at most 5 s. The delay applies to key-value calls other than serializable reads,
   * to lock and election calls, and to lease revocations.
   */
  Watcher watch(ByteSequence key, WatchOption option, Listener listener);

  /** Watches one key for future changes. */
  default Watcher watch(ByteSequence key, Listener listener) {
    return watch(key, WatchOption.DEFAULT, listener);
  }

  /** Watches one key, and passes each response to {@code next}. */
  default Watcher watch(ByteSequence key, Consumer<WatchResponse> next) {
    return watch(key, WatchOption.DEFAULT, listener(next));
  }

  /** Watches one key, with callbacks for {@link Listener#onNext} and {@link Listener#onError}. */
  default Watcher watch(ByteSequence key, Consumer<WatchResponse> next, Consumer<Throwable> error) {
    return watch(key, WatchOption.DEFAULT, listener(next, error));
  }

  /**
   * Watches one key, with callbacks for {@link Listener#onNext} and {@link Listener#onCompleted}.
   */
  default Watcher watch(ByteSequence key, Consumer<WatchResponse> next, Runnable end) {
    return watch(key, WatchOption.DEFAULT, listener(next, end));
  }

  /** Watches one key, with callbacks for all three methods of {@link Listener}. */
  default Watcher watch(
      ByteSequence key, Consumer<WatchResponse> next, Consumer<Throwable> error, Runnable end) {
    return watch(key, WatchOption.DEFAULT, listener(next, error, end));
  }

  /** Watches a key or a key range, and passes each response to {@code next}. */
  default Watcher watch(ByteSequence key, WatchOption option, Consumer<WatchResponse> next) {
    return watch(key, option, listener(next));
  }

  /**
   * Watches a key or a key range, with callbacks for {@link Listener#onNext} and {@link
   * Listener#onError}.
   */
  default Watcher watch(
      ByteSequence key,
      WatchOption option,
      Consumer<WatchResponse> next,
      Consumer<Throwable> error) {
    return watch(key, option, listener(next, error));
  }

  /**
   * Watches a key or a key range, with callbacks for {@link Listener#onNext} and {@link
   * Listener#onCompleted}.
   */
  default Watcher watch(
      ByteSequence key, WatchOption option, Consumer<WatchResponse> next, Runnable end) {
    return watch(key, option, listener(next, end));
  }

  /** Watches a key or a key range, with callbacks for all three methods of {@link Listener}. */
  default Watcher watch(
      ByteSequence key,
      WatchOption option,
      Consumer<WatchResponse> next,
      Consumer<Throwable> error,
      Runnable end) {
    return watch(key, option, listener(next, error, end));
  }

  /** Calls {@link Watcher#requestProgress} for all watches of this client. */
  void requestProgress();

  /**
   * Returns a listener that passes each response to {@code next}, and ignores errors and
   * completion.
   */
  static Listener listener(Consumer<WatchResponse> next) {
    return new FunctionListener(next, failure -> {}, () -> {});
  }

  /**
   * Returns a listener that calls {@code next} for each response, and {@code error} if the watch
   * fails.
   */
  static Listener listener(Consumer<WatchResponse> next, Consumer<Throwable> error) {
    return new FunctionListener(next, error, () -> {});
  }

  /**
   * Returns a listener that calls {@code next} for each response, and {@code end} when the watch
   * has ended. It ignores errors.
   */
  static Listener listener(Consumer<WatchResponse> next, Runnable end) {
    return new FunctionListener(next, failure -> {}, end);
  }

  /**
   * Returns a listener that calls {@code next} for each response, {@code error} if the watch fails,
   * and {@code end} when the watch has ended.
   */
  static Listener listener(Consumer<WatchResponse> next, Consumer<Throwable> error, Runnable end) {
    return new FunctionListener(next, error, end);
  }

  /** Receives the responses of a watch, one at a time and in order. */
  interface Listener {
    /**
     * Called with new events, or with a creation or progress notification if you have requested
     * one.
     */
    void onNext(WatchResponse response);

    /**
     * Called if the watch has failed permanently, for example because etcd has compacted revisions
     * that the watch still needed. It is not called for a lost connection, after which the watch
     * resumes by itself.
     */
    void onError(Throwable failure);

    /**
     * Called once when the watch has ended: either after {@link #onError}, or on the thread that
     * closes the watch.
     */
    void onCompleted();
  }

  /** The handle of a running watch. Close it to stop the watch. */
  interface Watcher extends Closeable {
    /**
     * Requests a progress notification, which tells the listener up to which revision it has
     * received all events.
     *
     * <p>On etcd versions before 3.4.25 and 3.5.8, the client does not send the request, because
     * the notification could overtake earlier events.
     */
    void requestProgress();

    /** Returns whether the watch has been closed or has failed. */
    boolean isClosed();

    /** Stops the watch. Further calls have no effect. */
    @Override
    void close();
  }
}
