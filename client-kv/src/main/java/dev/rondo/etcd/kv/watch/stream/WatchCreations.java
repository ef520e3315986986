package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Queues the create requests of one stream, and matches each create response to its watch.
 *
 * <p>etcd uses the watch IDs that the client requests, so many create requests can be in flight
 * together. Other servers, such as etcd's gRPC proxy, may choose the IDs themselves and respond in
 * any order. Create requests are therefore sent one at a time until the server has used a requested
 * ID. Accessed only by tasks of the {@link WatchManager}.
 */
final class WatchCreations {
  /** A watch, and the response to its create request. */
  record Result(WatchPlacement placement, WatchResponse response) {}

  private final Set<WatchPlacement> waiting = new LinkedHashSet<>(); // not requested yet
  private final Map<Long, WatchPlacement> requested = new LinkedHashMap<>(); // by requested id
  private final List<WatchResponse> refusals = new ArrayList<>(); // rejections without a watch ID
  private long nextId = Rpcs.Watch.FIRST_ID;
  private boolean usesRequestedIds;

  void add(WatchPlacement placement) {
    waiting.add(placement);
  }

  /**
   * Removes a watch from the queue, because it has left the stream. If its create request has
   * already been sent, the response is still expected.
   */
  void remove(WatchPlacement placement) {
    waiting.remove(placement);
  }

  /** Returns whether the server is known to use the requested ids, as etcd does. */
  boolean usesRequestedIds() {
    return usesRequestedIds;
  }

  /**
   * Returns whether the create request with this watch ID has been sent and is still unanswered.
   * Always false while the server is not known to use the requested IDs.
   */
  boolean isRequested(long id) {
    return usesRequestedIds && requested.containsKey(id);
  }

  /**
   * Returns how long to wait for the next create response. The result is empty if no watch that is
   * still on the stream is waiting for a response.
   */
  Optional<Duration> timeout() {
    return requested.values().stream()
        .map(WatchPlacement::watch)
        .filter(Objects::nonNull)
        .findFirst()
        .map(watch -> watch.attempts().timeout());
  }

  boolean isAnyWaiting() {
    return !waiting.isEmpty();
  }

  /** Returns whether another create request is queued and may be sent; see {@link #next}. */
  boolean isNextReady() {
    boolean isAlone = requested.isEmpty();
    return !waiting.isEmpty() && (isAlone || (usesRequestedIds && refusals.isEmpty()));
  }

  /**
   * Returns the create request for the watch that has been queued longest, and records it as sent.
   */
  WatchRequest next(boolean isFragmented) {
    WatchPlacement first = waiting.iterator().next();
    waiting.remove(first);
    requested.put(nextId, first);
    return Objects.requireNonNull(first.watch()).request(nextId++, isFragmented);
  }

  /**
   * Matches a create response to its watch, and returns the watches whose outcome is now known. A
   * rejection without a watch ID cannot be matched while other requests are unanswered. It is kept
   * until all requests have been answered, so the result may be empty or contain several watches.
   */
  List<Result> received(WatchResponse response) {
    long id = response.getWatchId();
    List<Result> results = new ArrayList<>();
    WatchPlacement expected = requested.remove(id);
    if (expected != null) {
      usesRequestedIds |= !response.getCanceled(); // any server may echo the ID in a rejection
      results.add(new Result(expected, response));
    } else if (requested.isEmpty() || (usesRequestedIds && id >= 0)) {
      throw MalformedResponse.exception(
          Rpcs.Watch.STREAM.operation(),
          "the server created watch " + id + ", which the client had not requested");
    } else if (id >= 0) {
      results.add(new Result(takeRequested().get(0), response)); // only one is in flight
    } else {
      refusals.add(response);
    }
    if (refusals.size() == requested.size()) {
      results.addAll(takeRefused());
    }
    return results;
  }

  /**
   * Removes and returns the unanswered watches, once it is clear that the server has rejected all
   * of them. If the rejections give different reasons, the watches are queued again instead.
   */
  private List<Result> takeRefused() {
    List<WatchResponse> responses = List.copyOf(refusals);
    refusals.clear();
    List<WatchPlacement> refused = takeRequested();
    if (responses.stream().map(WatchResponse::getCancelReason).distinct().count() > 1) {
      // There is no way to tell which reason belongs to which watch, so send the requests again,
      // one at a time.
      usesRequestedIds = false;
      refused.removeIf(WatchPlacement::hasLeft);
      refused.addAll(waiting);
      waiting.clear();
      waiting.addAll(refused);
      return List.of();
    }
    return refused.stream().map(watch -> new Result(watch, responses.get(0))).toList();
  }

  /** Removes and returns the watches whose create requests are unanswered. */
  private List<WatchPlacement> takeRequested() {
    List<WatchPlacement> taken = new ArrayList<>(requested.values());
    requested.clear();
    return taken;
  }

  /** Removes and returns the watches whose create requests have not been sent yet. */
  List<WatchPlacement> takeWaiting() {
    List<WatchPlacement> taken = List.copyOf(waiting);
    waiting.clear();
    return taken;
  }

  /**
   * Returns the watches whose create requests are unanswered. They are not removed, because their
   * responses may still arrive.
   */
  List<WatchPlacement> requested() {
    return List.copyOf(requested.values());
  }

  void clear() {
    waiting.clear();
    requested.clear();
    refusals.clear();
  }
}
