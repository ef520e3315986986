package io.etcd.jetcd;

import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.watch.WatchResponse;
import java.io.Closeable;
import java.util.function.Consumer;

/** Watches keys. A watch resumes at another endpoint by itself, and delivers each change once. */
public interface Watch extends CloseableClient {
  /**
   * Watches a key or a range. Never blocks. Without a start revision, later calls of this client
   * wait until a server has created the watch, so that it sees what they write: for five seconds at
   * most while an endpoint is connected.
   */
  Watcher watch(ByteSequence key, WatchOption option, Listener listener);

  /** Watches one key from now on. */
  default Watcher watch(ByteSequence key, Listener listener) {
    return watch(key, WatchOption.DEFAULT, listener);
  }

  /** Watches one key, with callbacks for responses. */
  default Watcher watch(ByteSequence key, Consumer<WatchResponse> next) {
    return watch(key, WatchOption.DEFAULT, listener(next));
  }

  /** Watches one key, with callbacks for responses and a failure. */
  default Watcher watch(ByteSequence key, Consumer<WatchResponse> next, Consumer<Throwable> error) {
    return watch(key, WatchOption.DEFAULT, listener(next, error));
  }

  /** Watches one key, with callbacks for responses and the end. */
  default Watcher watch(ByteSequence key, Consumer<WatchResponse> next, Runnable end) {
    return watch(key, WatchOption.DEFAULT, listener(next, end));
  }

  /** Watches one key, with callbacks for responses, a failure and the end. */
  default Watcher watch(
      ByteSequence key, Consumer<WatchResponse> next, Consumer<Throwable> error, Runnable end) {
    return watch(key, WatchOption.DEFAULT, listener(next, error, end));
  }

  /** Watches a key or a range, with callbacks for responses. */
  default Watcher watch(ByteSequence key, WatchOption option, Consumer<WatchResponse> next) {
    return watch(key, option, listener(next));
  }

  /** Watches a key or a range, with callbacks for responses and a failure. */
  default Watcher watch(
      ByteSequence key,
      WatchOption option,
      Consumer<WatchResponse> next,
      Consumer<Throwable> error) {
    return watch(key, option, listener(next, error));
  }

  /** Watches a key or a range, with callbacks for responses and the end. */
  default Watcher watch(
      ByteSequence key, WatchOption option, Consumer<WatchResponse> next, Runnable end) {
    return watch(key, option, listener(next, end));
  }

  /** Watches a key or a range, with callbacks for responses, a failure and the end. */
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

  /** Returns a listener for responses. */
  static Listener listener(Consumer<WatchResponse> next) {
    return new FunctionListener(next, failure -> {}, () -> {});
  }

  /** Returns a listener for responses and a failure. */
  static Listener listener(Consumer<WatchResponse> next, Consumer<Throwable> error) {
    return new FunctionListener(next, error, () -> {});
  }

  /** Returns a listener for responses and the end. */
  static Listener listener(Consumer<WatchResponse> next, Runnable end) {
    return new FunctionListener(next, failure -> {}, end);
  }

  /** Returns a listener for responses, a failure and the end. */
  static Listener listener(Consumer<WatchResponse> next, Consumer<Throwable> error, Runnable end) {
    return new FunctionListener(next, error, end);
  }

  /** Receives the responses of a watch, one at a time and in order. */
  interface Listener {
    /** Called with changes, or with a notification that was asked for. */
    void onNext(WatchResponse response);

    /**
     * Called if the watch cannot go on, as after a compaction. A lost connection is no such case.
     */
    void onError(Throwable failure);

    /**
     * Called once when the watch is over: after {@link #onError}, or by the thread that closes it.
     */
    void onCompleted();
  }

  /** A watch that runs until it is closed. */
  interface Watcher extends Closeable {
    /**
     * Asks for a response that tells how far the watch has got. None comes from etcd before 3.4.25
     * and 3.5.8, where it could overtake changes.
     */
    void requestProgress();

    /** Returns whether the watch is over. */
    boolean isClosed();

    /** Ends the watch. Closing again has no effect. */
    @Override
    void close();
  }
}
