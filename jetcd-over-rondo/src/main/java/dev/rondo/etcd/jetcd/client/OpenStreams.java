package dev.rondo.etcd.jetcd.client;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks a client's open watches, lease renewals or election observers, so that closing the client
 * can end them. Thread-safe.
 */
final class OpenStreams<S> {
  private final Set<S> streams = new LinkedHashSet<>(); // guarded by this
  private boolean isClosed; // guarded by this

  /** Adds a stream. Returns false if the client is already closed. */
  synchronized boolean add(S stream) {
    return !isClosed && streams.add(stream);
  }

  /**
   * Removes a stream. Only the first call for a stream returns true, and that caller must notify
   * the stream's listener.
   */
  synchronized boolean remove(S stream) {
    return streams.remove(stream);
  }

  synchronized List<S> all() {
    return List.copyOf(streams);
  }

  /** Rejects new streams from now on, and returns the open streams, which the caller must end. */
  synchronized List<S> close() {
    isClosed = true;
    return all();
  }
}
