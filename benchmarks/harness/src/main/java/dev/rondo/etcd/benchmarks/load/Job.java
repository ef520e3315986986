package dev.rondo.etcd.benchmarks.load;

import dev.rondo.etcd.benchmarks.load.DataSet.KeyShape;
import java.util.concurrent.CompletableFuture;

/** A task that each library performs in its own way, and the callers that repeat it. */
public record Job(Feature feature, DataSet data, int callers, Pace pace, Api api) {
  /** The number of keys in a page of {@link Feature#PAGED_SCAN}. */
  public static final int PAGE_SIZE = 1_000;

  /** The TTL of {@link Feature#GRANT}. No lease expires during a run. */
  public static final int TTL_SECONDS = 36_000;

  /** What one call does. In the first five, each caller has one key of the data set. */
  public enum Feature {
    GET,
    PUT,
    /** Deletes a key that does not exist, so that the call can be repeated. */
    DELETE,
    /** Reads a key and writes it back, unless it has changed. Repeats after a conflict. */
    TRANSACT,
    GRANT,
    /** Puts all keys in one transaction, if the first key exists. */
    TXN,
    /** As {@link #TXN}, and waits until a watch has received all events. Needs a single caller. */
    WATCH,
    GET_ALL,
    PUT_ALL,
    /** Reads all keys with one request. */
    RANGE,
    /** Reads all keys with the default settings. Libraries without scans use one request. */
    SCAN,
    PAGED_SCAN,
    CHILDREN,
    /** Loads all keys into a map that a watch keeps current, and closes the watch. */
    CACHE
  }

  /** The API through which a library is called. Only asynchronous callers share threads. */
  public enum Api {
    BLOCKING,
    ASYNC,
    TYPED
  }

  /** When a caller starts its next call. */
  public enum Pace {
    /** As soon as its previous call has ended. */
    FLAT_OUT,
    /** After a random pause, independently of the other callers. */
    RANDOM,
    /** At regular times, together with all other callers. */
    BURSTS
  }

  /** One caller's call, which can be repeated. */
  @FunctionalInterface
  public interface Call {
    /** Returns the number of keys, children or leases. A blocking call returns when it is done. */
    CompletableFuture<Integer> start() throws Exception;
  }

  /** A call that blocks. */
  @FunctionalInterface
  public interface BlockingCall {
    int run() throws Exception;

    /** Returns {@code call} as a {@link Call}. */
    static Call of(BlockingCall call) {
      return () -> CompletableFuture.completedFuture(call.run());
    }
  }

  public Job through(Api other) {
    return new Job(feature, data, callers, pace, other);
  }

  /** Returns the number that each call must return. */
  int expected() {
    return switch (feature) {
      case GET, PUT, TRANSACT, GRANT -> 1;
      case DELETE -> 0;
      case CHILDREN -> data.children();
      default -> data.size();
    };
  }

  static Job parse(String text) {
    String[] words = text.split(" ", -1);
    return new Job(
        Feature.valueOf(words[0]),
        new DataSet(
            KeyShape.valueOf(words[1]), Integer.parseInt(words[2]), Integer.parseInt(words[3])),
        Integer.parseInt(words[4]),
        Pace.valueOf(words[5]),
        Api.valueOf(words[6]));
  }

  /** Returns the text that {@link #parse} reads. */
  @Override
  public String toString() {
    return "%s %s %s %s %s %s %s"
        .formatted(feature, data.shape(), data.size(), data.valueBytes(), callers, pace, api);
  }
}
