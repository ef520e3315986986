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
 * Creates the watches of a stream, and finds the watch that a create response is for.
 *
 * <p>etcd uses the ids that the client requests, so creations need not wait for each other. Other
 * servers, such as etcd's gRPC proxy, may choose the ids themselves and respond in any order. So
 * only one creation is requested at a time until the server has used a requested id. Accessed only
 * by tasks of the {@link WatchManager}.
 */
final class WatchCreations {
  /** A watch, and the response to its creation. */
  record Result(WatchPlacement placement, WatchResponse response) {}

  private final Set<WatchPlacement> waiting = new LinkedHashSet<>(); // not requested yet
  private final Map<Long, WatchPlacement> requested = new LinkedHashMap<>(); // by requested id
  private final List<WatchResponse> refusals = new ArrayList<>(); // without an id
  private long nextId = Rpcs.Watch.FIRST_ID;
  private boolean usesRequestedIds;

  void add(WatchPlacement placement) {
    waiting.add(placement);
  }

  /** Removes a watch that left. If it was requested, its response is still to come. */
  void remove(WatchPlacement placement) {
    waiting.remove(placement);
  }

  /** Returns whether the server is known to use the requested ids, as etcd does. */
  boolean usesRequestedIds() {
    return usesRequestedIds;
  }

  /** Returns whether a watch was requested and has no response yet. */
  boolean isRequested(long id) {
    return usesRequestedIds && requested.containsKey(id);
  }

  /**
   * Returns how long to wait for the next response; empty if none is expected for a watch that is
   * still there.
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

  /** Returns whether {@link #next} may be sent. */
  boolean isNextReady() {
    boolean isAlone = requested.isEmpty();
    return !waiting.isEmpty() && (isAlone || (usesRequestedIds && refusals.isEmpty()));
  }

  /** Returns the request for the watch that has waited longest. */
  WatchRequest next(boolean isFragmented) {
    WatchPlacement first = waiting.iterator().next();
    waiting.remove(first);
    requested.put(nextId, first);
    return Objects.requireNonNull(first.watch()).request(nextId++, isFragmented);
  }

  /**
   * Returns the watches to which a create response applies. There is none yet if the server refused
   * a watch without its id, and others were requested as well.
   */
  List<Result> received(WatchResponse response) {
    long id = response.getWatchId();
    List<Result> results = new ArrayList<>();
    WatchPlacement expected = requested.remove(id);
    if (expected != null) {
      usesRequestedIds |= !response.getCanceled(); // a refusal may repeat the id all the same
      results.add(new Result(expected, response));
    } else if (requested.isEmpty() || (usesRequestedIds && id >= 0)) {
      throw MalformedResponse.exception(
          Rpcs.Watch.STREAM.operation(),
          "the server created watch " + id + ", which the client had not requested");
    } else if (id >= 0) {
      results.add(new Result(takeRequested().get(0), response)); // there is only one
    } else {
      refusals.add(response);
    }
    if (refusals.size() == requested.size()) {
      results.addAll(takeRefused());
    }
    return results;
  }

  /** Returns all requested watches, which were refused. */
  private List<Result> takeRefused() {
    List<WatchResponse> responses = List.copyOf(refusals);
    refusals.clear();
    List<WatchPlacement> refused = takeRequested();
    if (responses.stream().map(WatchResponse::getCancelReason).distinct().count() > 1) {
      // Only the response to a single request shows which reason is whose.
      usesRequestedIds = false;
      refused.removeIf(WatchPlacement::hasLeft);
      refused.addAll(waiting);
      waiting.clear();
      waiting.addAll(refused);
      return List.of();
    }
    return refused.stream().map(watch -> new Result(watch, responses.get(0))).toList();
  }

  /** Removes and returns the watches that have no response yet. */
  private List<WatchPlacement> takeRequested() {
    List<WatchPlacement> taken = new ArrayList<>(requested.values());
    requested.clear();
    return taken;
  }

  /** Removes and returns the watches that were not requested yet. */
  List<WatchPlacement> takeWaiting() {
    List<WatchPlacement> taken = List.copyOf(waiting);
    waiting.clear();
    return taken;
  }

  /** Returns the watches that have no response yet, which may still come. */
  List<WatchPlacement> requested() {
    return List.copyOf(requested.values());
  }

  void clear() {
    waiting.clear();
    requested.clear();
    refusals.clear();
  }
}
