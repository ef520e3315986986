package dev.rondo.etcd.benchmarks.cost;

import org.jspecify.annotations.Nullable;

/**
 * The calls of one client, made as in an application: each call builds its request from a fixed key
 * and value, such as those of {@link Sample}, and reads the response. Thread-safe. It is never
 * closed, because the JVM ends with it.
 */
public interface Target {
  /** Reads the sample key, and returns the size of its value. */
  int get() throws Exception;

  /** Writes the sample. */
  void put() throws Exception;

  /** Reads the sample's key without blocking. */
  void get(CompletionListener completionListener);

  /** Writes the sample without blocking. */
  void put(CompletionListener completionListener);

  /** Is notified when a call has ended. */
  @FunctionalInterface
  interface CompletionListener {
    /**
     * Called when the call has ended.
     *
     * @param valueSize the size of the value that was read; 0 for a write or a failure
     * @param failure null if the call succeeded
     */
    void ended(int valueSize, @Nullable Throwable failure);
  }

  /** Creates a client. */
  @FunctionalInterface
  interface CostTargetFactory {
    /** Returns a client for the server at {@code port} on the loopback address. */
    Target open(int port) throws Exception;
  }
}
