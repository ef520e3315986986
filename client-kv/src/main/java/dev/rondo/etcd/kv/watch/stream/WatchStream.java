package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Advice;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.wire.Event;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC stream and the watches on it. What is wrong with one watch concerns that watch alone: it
 * moves to another stream, and the others stay. Only a message that could be for any of them ends
 * the stream. Accessed only by tasks of the {@link WatchManager}.
 */
final class WatchStream implements StreamListener<WatchResponse> {
  /**
   * Low enough that no stream becomes a bottleneck, and high enough that few streams are needed.
   */
  static final int MAX_WATCHES = 256;

  /** The maximum number of messages that gRPC delivers before the first one is handled. */
  private static final int MAX_PENDING_MESSAGES = 8;

  private static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(1);

  /** How long a watch waits until the server has created the one before it. */
  private static final Duration TURN_TIMEOUT = Duration.ofSeconds(1);

  private final WatchManager manager;
  private final RpcStream<WatchRequest> rpc;
  private final WatchCreations creations = new WatchCreations();
  private final Map<Long, Slot> created = new HashMap<>(); // by assigned id
  private final MemberFixes fixes;
  private final CatchingUp catchingUp;
  private int live; // slots that still have a watch
  private long lowestId = Long.MAX_VALUE; // of all that were assigned
  private long highestId = Long.MIN_VALUE;
  private boolean isOver;
  private OversizedMessageSearch.@Nullable Half half; // null if others may join
  private boolean isStale; // its token is outdated, or its end is held back
  private boolean isHeldUp; // by a creation without a response
  private boolean isReceiving; // since the creation timer was started
  private @Nullable Timer creationTimer; // null if no watch is being created
  private @Nullable Timer turnTimer; // null if no watch waits until it can be requested
  private @Nullable Timer refreshProgress; // null until a watch was created
  private long memberId; // valid once a watch was created

  /**
   * Opens a stream.
   *
   * @param half the watches that this stream is for, if they are separated from others; null for
   *     all watches that are not
   */
  WatchStream(WatchManager manager, Calls calls, OversizedMessageSearch.@Nullable Half half) {
    this.manager = manager;
    this.half = half;
    this.fixes = new MemberFixes(manager);
    this.catchingUp = new CatchingUp(manager, this);
    this.rpc = calls.open(Rpcs.Watch.STREAM, manager.tasks()::executeInline, this);
    rpc.request(MAX_PENDING_MESSAGES);
  }

  /**
   * Returns whether the stream accepts another watch of this half; null means watches that are not
   * separated from others.
   */
  boolean hasRoom(OversizedMessageSearch.@Nullable Half of) {
    return of == half && !isStale && !isHeldUp && live < MAX_WATCHES;
  }

  Optional<Endpoint> endpoint() {
    return rpc.endpoint();
  }

  String where() {
    return rpc.endpoint().map(Endpoint::toString).orElse("no endpoint");
  }

  EtcdException failure(Code code, String detail) {
    String where = rpc.endpoint().map(Endpoint::toString).orElse(null);
    return EtcdException.of(
        code,
        WriteOutcome.NOT_APPLIED,
        new EtcdException.Call(Rpcs.Watch.STREAM.operation(), where, 1),
        detail,
        null);
  }

  void add(ResumableWatch watch) {
    Slot slot = new Slot(watch);
    creations.add(slot);
    live++;
    watch.attached(slot);
    requestCreations();
  }

  private void requestCreations() {
    while (creations.isNextReady()) {
      rpc.send(creations.next());
    }
    if (creationTimer == null) {
      awaitCreation();
    }
    if (turnTimer == null && creations.isAnyWaiting()) {
      awaitTurn();
    }
  }

  private void awaitCreation() {
    isReceiving = false;
    creationTimer =
        creations
            .timeout()
            .map(timeout -> manager.tasks().after(timeout, this::creationTimedOut))
            .orElse(null);
  }

  private void awaitTurn() {
    turnTimer = manager.tasks().after(TURN_TIMEOUT, this::turnTimedOut);
  }

  private void stopCreationTimers() {
    Timer.stop(creationTimer);
    creationTimer = null;
    Timer.stop(turnTimer);
    turnTimer = null;
  }

  private void creationTimedOut() {
    creationTimer = null;
    if (rpc.endpoint().isEmpty()) {
      awaitCreation(); // no endpoint is connected, so another stream would not help
      return;
    }
    List<ResumableWatch> late = detachAll(creations.requested());
    if (!late.isEmpty()) {
      isHeldUp = true;
      manager.creationsTimedOut(this, late, isReceiving && live > 0);
    }
  }

  private void turnTimedOut() {
    turnTimer = null;
    if (rpc.endpoint().isEmpty()) {
      awaitTurn();
      return;
    }
    isHeldUp = true;
    manager.avoid(this);
    releaseWaiting();
  }

  /** Moves the watches that were not requested yet to other streams. */
  private void releaseWaiting() {
    List<ResumableWatch> released = detachAll(creations.takeWaiting());
    released.forEach(manager::assign);
    if (!released.isEmpty() && live == 0) {
      manager.close(this);
    }
  }

  /** Stops accepting watches, because the server refuses watches with the stream's token. */
  void becomeStale() {
    isStale = true;
    releaseWaiting();
  }

  /** Called when the server refuses the token of this stream. */
  void tokenRefused() {
    rpc.tokenRefused();
    becomeStale();
  }

  /** Detaches all watches from a stream that is over, and returns them. */
  List<ResumableWatch> abandon() {
    List<Slot> all = new ArrayList<>(created.values());
    all.addAll(creations.requested());
    all.addAll(creations.takeWaiting());
    return detachAll(all);
  }

  /** Detaches the watches that have not left before, and returns them. */
  private static List<ResumableWatch> detachAll(List<Slot> slots) {
    List<ResumableWatch> left = new ArrayList<>();
    for (Slot slot : slots) {
      ResumableWatch watch = slot.detach();
      if (watch != null) {
        left.add(watch);
      }
    }
    return left;
  }

  void stop(String reason) {
    over();
    rpc.cancel(reason);
  }

  private void over() {
    isOver = true;
    created.clear();
    creations.clear();
    catchingUp.stop();
    stopCreationTimers();
    Timer.stop(refreshProgress);
  }

  @Override
  public void onEnd(@Nullable EtcdException failure) {
    if (isOver) {
      return;
    }
    if (failure != null && catchingUp.holdsBackEnd(failure)) {
      isStale = true;
    } else {
      manager.ended(this, failure);
      over();
    }
  }

  @Override
  public void onMessage(WatchResponse response) {
    if (isOver) {
      return;
    }
    isReceiving = true;
    if (catchingUp.holdsBack(response, created.get(response.getWatchId()))) {
      return;
    }
    try {
      handle(response);
    } catch (EtcdException malformed) {
      manager.malformed(this, malformed);
      return;
    }
    if (isOver) {
      return;
    }
    if (live == 0) {
      manager.close(this);
    } else {
      rpc.request(1);
    }
  }

  private void handle(WatchResponse response) {
    long id = response.getWatchId();
    if (response.getCreated()) {
      createResponseReceived(response);
      return;
    }
    if (id < 0 && !response.getCanceled() && response.getEventsCount() == 0) {
      progressOfAll(Wire.header(response.getHeader()));
      return;
    }
    Slot slot = created.get(id);
    if (slot == null) {
      requireKnown(id);
      return; // sent before the server received the cancellation
    }
    if (response.getEventsCount() > 0 && !slot.accept(response)) {
      return;
    }
    if (response.getCanceled()) {
      cancelled(id, slot, response);
    } else if (response.getEventsCount() == 0 && !response.getFragment()) {
      slot.progress(Wire.header(response.getHeader()));
    }
  }

  private void requireKnown(long id) {
    if (id < lowestId || id > highestId || creations.isRequested(id)) {
      throw malformed("it sent a message for watch " + id + ", which it had not created");
    }
  }

  private EtcdException malformed(String detail) {
    return failure(Code.MALFORMED_RESPONSE, detail);
  }

  private void createResponseReceived(WatchResponse response) {
    long id = response.getWatchId();
    if (id < 0 && !response.getCanceled()) {
      throw malformed("it created a watch without an id");
    }
    if (created.containsKey(id)) {
      throw malformed("it created watch " + id + " twice");
    }
    List<WatchCreations.Result> results = creations.received(response);
    isHeldUp = false;
    stopCreationTimers();
    for (WatchCreations.Result result : results) {
      if (result.response().getCanceled()) {
        ended(result.slot(), result.response());
      } else {
        created(id, result.slot(), Wire.header(response.getHeader()));
      }
    }
    if (!isOver) {
      requestCreations();
    }
  }

  private void created(long id, Slot slot, ResponseHeader header) {
    lowestId = Math.min(lowestId, id);
    highestId = Math.max(highestId, id);
    memberId = header.memberId().value();
    manager.watchCreated();
    if (slot.watch == null) {
      rpc.send(WatchMessages.cancel(id)); // the watch left before it was created
      return;
    }
    created.put(id, slot);
    if (refreshProgress == null) {
      scheduleRefreshProgress();
    }
    slot.created(id, header);
  }

  private void cancelled(long id, Slot slot, WatchResponse response) {
    if (slot.watch != null) {
      created.remove(id);
      ended(slot, response);
    }
  }

  /** Handles the end of a watch on the server, or the refusal to create it. */
  private void ended(Slot slot, WatchResponse response) {
    ResumableWatch watch = slot.detach();
    if (watch == null) {
      return;
    }
    if (response.getCompactRevision() != 0) {
      watch.missedChanges(new WatchEnd.Compacted(Wire.revision(response.getCompactRevision())));
      return;
    }
    String reason = response.getCancelReason();
    Code code = reason.isEmpty() ? Code.CANCELLED : Code.of(2, reason);
    watch.refused(
        this,
        failure(code, reason.isEmpty() ? "the server cancelled it" : Advice.addTo(reason, code)));
  }

  private void scheduleRefreshProgress() {
    refreshProgress =
        manager.tasks().after(manager.spread(PROGRESS_INTERVAL), this::refreshProgress);
  }

  /** Requests progress, so that the next revisions of idle watches are not compacted. */
  private void refreshProgress() {
    scheduleRefreshProgress();
    if (half != null) {
      manager.searchEnded(half);
      half = null;
    }
    requestProgressIfOrdered();
  }

  /** Requests progress if the server responds in order. */
  private void requestProgressIfOrdered() {
    withFixes(
        known -> {
          if (known.isProgressOrdered() && !created.isEmpty()) {
            rpc.send(WatchMessages.PROGRESS);
          }
        });
  }

  /**
   * Passes the fixes of the server to {@code then}, now or in a later task.
   *
   * <p>Servers that choose the ids are not asked. They may be etcd's gRPC proxy, which passes on
   * the version of any member. It never responds to a progress request, and before 3.4.19 crashes.
   */
  void withFixes(Consumer<WatchFixes> then) {
    Optional<Endpoint> endpoint = rpc.endpoint();
    if (creations.usesRequestedIds() && endpoint.isPresent()) {
      fixes.request(endpoint.get(), memberId, then);
    } else {
      then.accept(WatchFixes.NONE);
    }
  }

  private void progressOfAll(ResponseHeader header) {
    if (!fixes.known().isProgressOrdered()) {
      return;
    }
    Revision revision = header.revision();
    for (Slot slot : List.copyOf(created.values())) {
      // For a watch created at this revision, the response may be meant for earlier watches only.
      if (slot.createdAt.compareTo(revision) < 0 || slot.isAt(revision)) {
        slot.progress(header);
      }
    }
  }

  /** The place of a watch on this stream. */
  final class Slot {
    private @Nullable ResumableWatch watch; // null after it left the stream
    private boolean isFromNow; // the response to its creation says where it starts
    private boolean isCreated;
    private long id; // valid once isCreated
    private Revision createdAt = Revision.NONE; // the store's revision at the creation
    private List<WatchEvent.Change> pending = new ArrayList<>(); // of an incomplete revision

    Slot(ResumableWatch watch) {
      this.watch = watch;
    }

    private void created(long given, ResponseHeader header) {
      isCreated = true;
      id = given;
      createdAt = header.revision();
      if (watch != null) {
        isFromNow = watch.next() == 0;
        watch.created(this, header);
      }
      if (watch != null && watch.next() <= createdAt.value()) {
        catchingUp.add(this);
      }
    }

    /** Returns the watch; null if it has left. */
    @Nullable ResumableWatch watch() {
      return watch;
    }

    /** Detaches the watch from the stream and returns it; null if it left before. */
    private @Nullable ResumableWatch detach() {
      ResumableWatch left = watch;
      if (left != null) {
        watch = null;
        live--;
        pending = new ArrayList<>();
        left.detached();
      }
      return left;
    }

    /** Detaches the watch from the stream, and cancels it on the server. */
    void cancel() {
      if (detach() == null || isOver) {
        return;
      }
      if (isCreated) {
        cancelOnServer();
      } else {
        creations.remove(this);
      }
      if (live == 0) {
        manager.close(WatchStream.this);
      }
    }

    private void cancelOnServer() {
      created.remove(id);
      rpc.send(WatchMessages.cancel(id));
    }

    boolean hasLeft() {
      return watch == null;
    }

    Duration creationTimeout() {
      return Objects.requireNonNull(watch).attempts().timeout();
    }

    /** Returns the request that creates the watch. */
    WatchRequest request(long requestedId) {
      return Objects.requireNonNull(watch).request(requestedId);
    }

    /** Requests a progress notification from the server. */
    void requestProgress() {
      if (!isOver) {
        WatchStream.this.requestProgressIfOrdered();
      }
    }

    /** Returns whether the watch already has exactly the changes up to this revision. */
    private boolean isAt(Revision revision) {
      return watch != null && watch.next() == revision.value() + 1;
    }

    private void progress(ResponseHeader header) {
      if (watch != null && pending.isEmpty()) {
        watch.progress(header);
      }
    }

    /**
     * Accepts the events of a response and returns true. If they are invalid, the watch moves to
     * another stream.
     */
    private boolean accept(WatchResponse response) {
      try {
        events(response);
        return true;
      } catch (EtcdException malformed) {
        ResumableWatch left = Objects.requireNonNull(detach());
        cancelOnServer();
        manager.malformed(WatchStream.this, left, malformed);
        return false;
      }
    }

    private void events(WatchResponse response) {
      if (watch == null) {
        return;
      }
      long last = pending.isEmpty() ? watch.next() : lastPending().value();
      for (Event event : response.getEventsList()) {
        WatchEvent.Change change = watch.change(event);
        if (isBeforeStart(change.revision())) {
          continue;
        }
        if (change.revision().value() < last) {
          throw malformed("it sent revision " + change.revision() + " where " + last + " was next");
        }
        last = change.revision().value();
        pending.add(change);
      }
      if (!pending.isEmpty()) {
        watch.accept(takeComplete(response.getFragment()), Wire.header(response.getHeader()));
      }
    }

    /**
     * Returns whether a watch from "now" starts after this revision. etcd may register the watch
     * before it reads the revision for the response, and then also sends the changes in between.
     */
    private boolean isBeforeStart(Revision revision) {
      return isFromNow && revision.compareTo(createdAt) <= 0;
    }

    /**
     * Removes and returns the complete revisions. The last revision of a fragment may continue in
     * the next one.
     */
    private List<WatchEvent.Change> takeComplete(boolean goesOn) {
      List<WatchEvent.Change> all = pending;
      int end = all.size();
      if (goesOn) {
        Revision last = lastPending();
        while (end > 0 && all.get(end - 1).revision().equals(last)) {
          end--;
        }
      }
      pending = new ArrayList<>(all.subList(end, all.size()));
      return all.subList(0, end);
    }

    private Revision lastPending() {
      return pending.get(pending.size() - 1).revision();
    }
  }
}
