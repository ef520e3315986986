package dev.rondo.etcd.jetcd.client;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The watches, renewals or observers that end with their client. Safe for use by many threads. */
final class OpenStreams<S> {
  private final Set<S> streams = new LinkedHashSet<>(); // guarded by this
  private boolean isClosed; // guarded by this

  /** Returns false if the client is closed. */
  synchronized boolean add(S stream) {
    return !isClosed && streams.add(stream);
  }

  /** Returns true only once for a stream: to the thread that must tell its listener. */
  synchronized boolean remove(S stream) {
    return streams.remove(stream);
  }

  synchronized List<S> all() {
    return List.copyOf(streams);
  }

  /** Refuses new streams, and returns those that the caller must end. */
  synchronized List<S> close() {
    isClosed = true;
    return all();
  }
}
