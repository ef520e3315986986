package dev.rondo.etcd.companion.http;

import io.grpc.Status;

/**
 * Limits the memory that HTTP requests and their responses hold. A quarter of it is kept for small
 * ones, so that a few large bodies cannot lock out everybody. This class is thread-safe.
 */
final class MemoryBudget {
  /** Enough for a write of etcd's default maximum size, beside the share of small requests. */
  private static final long MIN_BYTES = 8 << 20;

  /** All members of all clusters share the heap, and so they share this budget. */
  static final MemoryBudget OF_JVM =
      new MemoryBudget(Math.max(MIN_BYTES, Runtime.getRuntime().maxMemory() / 8));

  static final Status NO_ROOM_FOR_REQUEST = exhausted("the request was not executed");
  static final Status NO_ROOM_FOR_STREAM = exhausted("the stream was closed");
  static final Status NO_ROOM_FOR_RESPONSE =
      exhausted("the request was executed, but its response is lost");

  private static final long SMALL_BYTES = 32 * 1024;

  /** A response of this size is never lost. Its request has paid about as much. */
  private static final long TINY_BYTES = 1024;

  private final long limit;
  private final long largeLimit;
  private long used; // guarded by this

  MemoryBudget(long limit) {
    this.limit = limit;
    this.largeLimit = limit / 4 * 3;
  }

  private static Status exhausted(String outcome) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "the server has too little memory for HTTP, so "
            + outcome
            + ": send fewer or smaller requests at once, or raise -Xmx");
  }

  /** Opens the account of a request. */
  MemoryAccount open() {
    return new MemoryAccount();
  }

  synchronized long used() {
    return used;
  }

  /** What one request and its response hold of the budget. */
  final class MemoryAccount {
    // Guarded by the budget.
    private long held;
    private boolean closed;

    /** Takes memory for a part of the request, and returns whether there is room for it. */
    boolean takeForRequest(long bytes) {
      synchronized (MemoryBudget.this) {
        return take(bytes, held + bytes <= SMALL_BYTES ? limit : largeLimit);
      }
    }

    /**
     * Takes memory for a response, and returns whether there is room for it. A response has its
     * memory by then, so none is too large to be sent while it is the only large one.
     */
    boolean takeForResponse(long bytes) {
      synchronized (MemoryBudget.this) {
        return bytes <= TINY_BYTES
            ? take(bytes, Long.MAX_VALUE)
            : take(capped(bytes), bytes <= SMALL_BYTES ? limit : largeLimit);
      }
    }

    /** Undoes {@link #takeForResponse}. */
    void releaseResponse(long bytes) {
      synchronized (MemoryBudget.this) {
        release(Math.min(held, capped(bytes)));
      }
    }

    private long capped(long responseBytes) {
      return Math.min(responseBytes, limit / 2);
    }

    private boolean take(long bytes, long atMost) {
      if (closed || (bytes > 0 && used + bytes > atMost)) {
        return false;
      }
      held += bytes;
      used += bytes;
      return true;
    }

    private void release(long bytes) {
      held -= bytes;
      used -= bytes;
    }

    /** Gives everything back. Nothing can be taken afterwards. */
    void close() {
      synchronized (MemoryBudget.this) {
        closed = true;
        release(held);
      }
    }
  }
}
