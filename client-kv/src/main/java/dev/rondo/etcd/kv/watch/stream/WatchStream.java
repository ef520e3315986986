package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Advice;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.ReadableKey;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.stream.WatchPlacement.Created;
import dev.rondo.etcd.wire.WatchCancelRequest;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC watch stream, and the watches that share it.
 *
 * <p>A problem with one watch affects only that watch: it moves to another stream, and the other
 * watches stay. An invalid message closes the whole stream only if it could belong to any of the
 * watches. Accessed only by tasks of the {@link WatchManager}.
 */
final class WatchStream implements StreamListener<WatchResponse>, CreationTimers.Owner {
  /**
   * The maximum number of watches on one stream. It is low enough that no stream becomes a
   * bottleneck, and high enough that few streams are needed.
   */
  static final int MAX_WATCHES = 256;

  /** The maximum number of messages that the stream has requested from gRPC but not handled yet. */
  private static final int MAX_PENDING_MESSAGES = 4;

  /**
   * The maximum message size on a stream that does not ask for fragments. After a larger message,
   * the watches move to a stream that asks for fragments. The limit is far above the size of a
   * batch of small events, because the time that etcd needs to split a message grows quadratically
   * with the number of events in a fragment.
   */
  private static final int MAX_UNFRAGMENTED_BYTES = 128 << 20;

  /**
   * How long a stream with a single watch stops reading when that watch's buffer has become half
   * full. In a burst of events, even a fast listener falls behind if its thread has to wait for a
   * CPU core. Without the pause, the buffer would overflow, and etcd would have to send the events
   * again.
   */
  private static final Duration LISTENER_WAIT = Duration.ofMillis(10);

  private enum State {
    /** Accepts watches. */
    OPEN,
    /** Accepts no new watches until the server responds to a create request. */
    HELD_UP,
    /**
     * Keeps its watches but accepts no new ones, because its authentication token is outdated, its
     * member has had a fault, or the stream is about to end.
     */
    RETIRED,
    /** Has ended or was stopped, and ignores any messages that still arrive. */
    OVER
  }

  private final WatchManager manager;
  private final boolean isForHints;
  private final RpcStream<WatchRequest> rpc;
  private final WatchCreations creations = new WatchCreations();
  private final Map<Long, Created> created = new HashMap<>(); // by the server's watch ID
  private final CreationTimers creationTimers;
  private final MemberFixes fixes;
  private final CatchUpGate catchingUp;
  private final ProgressRequests progress;
  private final WatchFailover moves;
  private State state = State.OPEN;
  private int requested; // messages requested from gRPC that have not arrived yet
  private boolean isPaused; // true while the stream has requested no messages
  private @Nullable Timer listenerWait; // null unless the stream is waiting for a listener
  private int live; // placements that still have a watch
  private long lowestId = Long.MAX_VALUE; // of all watch IDs that the server has assigned
  private long highestId = Long.MIN_VALUE;
  private ResponseHeader lastCreateHeader = ResponseHeader.NONE;
  private OversizedMessageSearch.@Nullable IsolatedGroup
      group; // null unless reserved for an isolated group

  /**
   * Opens a stream.
   *
   * @param group the isolated group of watches for which this stream is reserved; null for a stream
   *     that serves watches that are not isolated
   * @param isForHints whether this stream serves only watches with a {@link HintListener}, or only
   *     others
   */
  WatchStream(
      WatchManager manager,
      Calls calls,
      OversizedMessageSearch.@Nullable IsolatedGroup group,
      boolean isForHints) {
    this.manager = manager;
    this.isForHints = isForHints;
    this.group = group;
    this.creationTimers = new CreationTimers(manager.tasks(), creations, this);
    int limit = Math.min(MAX_UNFRAGMENTED_BYTES, calls.affordableResponseBytes());
    var method = isFragmented() ? Rpcs.Watch.STREAM : Rpcs.Watch.STREAM.limitedTo(limit);
    this.rpc = calls.open(method, manager.tasks()::executeInline, this);
    this.fixes = new MemberFixes(manager, rpc, creations::usesRequestedIds);
    this.catchingUp = new CatchUpGate(manager, this, fixes);
    this.progress = new ProgressRequests(manager, rpc, fixes, created.values(), this::endSearch);
    this.moves = new WatchFailover(manager, created.values(), progress, fixes, this::retire);
    requestMessages();
  }

  /**
   * Returns whether the stream accepts {@code watch}, which is in the given isolated group. Pass
   * null for a watch that is not isolated.
   */
  boolean hasRoom(ResumableWatch watch, OversizedMessageSearch.@Nullable IsolatedGroup of) {
    return state == State.OPEN
        && of == group
        && watch.delivery().isForHints() == isForHints
        && live < MAX_WATCHES;
  }

  boolean isForHints() {
    return isForHints;
  }

  @Override
  public Optional<MemberKey> member() {
    return rpc.member();
  }

  /**
   * Returns whether the watches on this stream ask etcd to split large messages into fragments. The
   * result never changes.
   */
  boolean isFragmented() {
    return group != null && group.isFragmented;
  }

  String where() {
    return rpc.member().map(MemberKey::toString).orElse("no endpoint");
  }

  EtcdException failure(Code code, String detail) {
    String where = rpc.member().map(MemberKey::toString).orElse(null);
    return EtcdException.of(
        code,
        WriteOutcome.NOT_APPLIED,
        new EtcdException.Call(Rpcs.Watch.STREAM.operation(), where, 1),
        detail,
        null);
  }

  void add(ResumableWatch watch) {
    WatchPlacement placement = new WatchPlacement(watch);
    creations.add(placement);
    live++;
    watch.attached(this, placement);
    stopAwaitingListener(); // one watch's listener must not delay another watch
    requestCreations();
  }

  private void requestCreations() {
    while (creations.isNextReady()) {
      rpc.send(creations.next(isFragmented()));
    }
    creationTimers.start();
  }

  @Override
  public void responseTimedOut(boolean isReceiving) {
    List<ResumableWatch> late = detachAll(creations.requested());
    if (!late.isEmpty()) {
      change(State.OPEN, State.HELD_UP);
      manager.creationsTimedOut(this, late, (isReceiving || rpc.isMemberStalled()) && live > 0);
    }
  }

  @Override
  public void turnTimedOut() {
    change(State.OPEN, State.HELD_UP);
    manager.avoid(this);
    releaseWaiting();
  }

  private void change(State from, State to) {
    if (state == from) {
      state = to;
    }
  }

  /** Moves the watches whose create requests have not been sent yet to other streams. */
  private void releaseWaiting() {
    List<ResumableWatch> released = detachAll(creations.takeWaiting());
    released.forEach(manager::assign);
    if (!released.isEmpty() && live == 0) {
      manager.close(this);
    }
  }

  /**
   * Stops accepting watches, because the stream's member is faulty, and moves the watches that the
   * member has not created yet to other streams.
   */
  private void retire() {
    if (state != State.OVER) {
      state = State.RETIRED;
      manager.avoid(this);
      detachAll(creations.requested()).forEach(watch -> watch.streamEnded(null));
      releaseWaiting();
    }
  }

  /**
   * Stops accepting watches, because the server has rejected this stream's authentication token.
   */
  void tokenRejected(Code code) {
    rpc.tokenRejected(code);
    if (state != State.OVER) {
      state = State.RETIRED;
      releaseWaiting();
    }
  }

  /** Detaches all watches from a stream that has ended, and returns them. */
  List<ResumableWatch> abandon() {
    List<WatchPlacement> all = new ArrayList<>();
    created.values().forEach(known -> all.add(known.placement()));
    all.addAll(creations.requested());
    all.addAll(creations.takeWaiting());
    return detachAll(all);
  }

  /** Detaches a watch from the stream, and cancels it on the server. */
  void cancel(WatchPlacement placement) {
    WatchPlacement.Stage before = placement.stage();
    if (detach(placement) == null || state == State.OVER) {
      return;
    }
    if (before instanceof Created known) {
      cancelOnServer(known.id());
    } else {
      creations.remove(placement);
    }
    if (live == 0) {
      manager.close(this);
    }
  }

  private void cancelOnServer(long id) {
    created.remove(id);
    var cancel = WatchCancelRequest.newBuilder().setWatchId(id);
    rpc.send(WatchRequest.newBuilder().setCancelRequest(cancel).build());
  }

  /** Detaches the watches that are still on the stream, and returns them. */
  private List<ResumableWatch> detachAll(List<WatchPlacement> placements) {
    List<ResumableWatch> left = new ArrayList<>();
    for (WatchPlacement placement : placements) {
      ResumableWatch watch = detach(placement);
      if (watch != null) {
        left.add(watch);
      }
    }
    return left;
  }

  /** Detaches a watch and returns it, or returns null if the watch has already left the stream. */
  private @Nullable ResumableWatch detach(WatchPlacement placement) {
    ResumableWatch watch = placement.watch();
    if (watch != null) {
      placement.moveTo(new WatchPlacement.Left());
      live--;
      watch.detached();
    }
    return watch;
  }

  void stop(String reason) {
    over();
    rpc.cancel(reason);
  }

  private void over() {
    state = State.OVER;
    created.clear();
    creations.clear();
    catchingUp.stop();
    creationTimers.stop();
    Timer.stop(listenerWait);
    progress.stop();
    moves.stop();
  }

  @Override
  public void onEnd(@Nullable EtcdException failure) {
    if (state == State.OVER) {
      return;
    }
    if (failure != null && catchingUp.holdsBackEnd(failure)) {
      state = State.RETIRED;
    } else {
      manager.ended(this, failure);
      over();
    }
  }

  @Override
  public void onMessage(WatchResponse response) {
    requested--;
    if (state != State.OVER) {
      creationTimers.messageReceived();
      Created known = created.get(response.getWatchId());
      if (known != null && response.getEventsCount() > 0) {
        known.watch().freshness().arrived(response);
      }
      receive(response);
      if (known != null && !known.placement().hasLeft()) {
        awaitListenerIfBehind(known.watch());
      }
      requestMessages();
    }
  }

  private void awaitListenerIfBehind(ResumableWatch watch) {
    if (live == 1 && listenerWait == null && watch.delivery().buffer().hasJustPassedHalf()) {
      listenerWait = manager.tasks().after(LISTENER_WAIT, this::stopAwaitingListener);
    }
  }

  /**
   * Continues to read, if the stream has been {@linkplain #LISTENER_WAIT waiting for a listener}.
   */
  void stopAwaitingListener() {
    if (listenerWait != null) {
      listenerWait.cancel();
      listenerWait = null;
      requestMessages();
    }
  }

  @Override
  public void onFailoverAdvised(Runnable move) {
    moves.advised(rpc.isStale(), move);
  }

  @Override
  public void onFailoverUrged(Runnable move) {
    moves.urged(move);
  }

  @Override
  public void onFailoverPlanned(Runnable move) {
    if (created.isEmpty() || !fixes.isProgressOrdered()) {
      move.run();
      return;
    }
    state = State.RETIRED;
    moves.planned(move);
  }

  @Override
  public void onProgressRequested() {
    progress.countRequest();
  }

  @Override
  public void onStaleChange() {
    if (state != State.OVER) {
      created.values().forEach(known -> known.watch().memberIsStale(rpc.isStale()));
      manager.staleChanged(this);
    }
  }

  boolean isStale() {
    return rpc.isStale();
  }

  /** Handles a message that has just arrived, or that {@link CatchUpGate} had held back. */
  void receive(WatchResponse response) {
    if (state == State.OVER || catchingUp.holdsBack(response, created.get(response.getWatchId()))) {
      return;
    }
    try {
      handle(response);
    } catch (EtcdException malformed) {
      manager.malformed(this, malformed);
      return;
    }
    if (state != State.OVER && live == 0) {
      manager.close(this);
    }
  }

  /** Requests more messages from gRPC, up to {@link #MAX_PENDING_MESSAGES}. */
  void requestMessages() {
    int room = MAX_PENDING_MESSAGES - requested - catchingUp.excessMessages();
    if (room > 0 && state != State.OVER && listenerWait == null) {
      requested += room;
      rpc.request(room);
    }
    if (isPaused != (requested == 0)) {
      isPaused = requested == 0;
      rpc.setPaused(isPaused);
    }
  }

  private void handle(WatchResponse response) {
    long id = response.getWatchId();
    if (response.getCreated()) {
      createResponseReceived(response);
      return;
    }
    if (id < 0 && !response.getCanceled() && response.getEventsCount() == 0) {
      progress.received(Wire.header(response.getHeader())).ifPresent(moves::progressReceived);
      return;
    }
    Created known = created.get(id);
    if (known == null) {
      requireKnown(id);
      return; // for a cancelled watch, sent before the server received the cancellation
    }
    if (response.getEventsCount() > 0) {
      receiveEvents(known, response);
    }
    if (known.placement().hasLeft()) {
      return; // the events were invalid, or did not fit into the watch's buffer
    }
    if (response.getCanceled()) {
      // etcd's gRPC proxy keeps an ended watch until the client cancels it, and may meanwhile merge
      // other watches into it.
      cancelOnServer(id);
      ended(known.placement(), response);
    } else if (response.getEventsCount() == 0 && !response.getFragment()) {
      known.revisions().progress(Wire.header(response.getHeader()));
    }
  }

  /** Passes events to their watch. If they are invalid, the watch moves to another stream. */
  private void receiveEvents(Created known, WatchResponse response) {
    try {
      known.revisions().accept(response);
    } catch (EtcdException malformed) {
      detach(known.placement());
      cancelOnServer(known.id());
      manager.malformed(this, known.watch(), malformed);
    }
  }

  private void requireKnown(long id) {
    if (id < lowestId || id > highestId || creations.isRequested(id)) {
      throw malformed("the server sent a message for watch " + id + ", which it had not created");
    }
  }

  /** Returns an exception for a violation of the protocol by the server. */
  EtcdException malformed(String detail) {
    return failure(Code.MALFORMED_RESPONSE, Advice.addTo(detail, Code.MALFORMED_RESPONSE));
  }

  private void createResponseReceived(WatchResponse response) {
    long id = response.getWatchId();
    if (id < 0 && !response.getCanceled()) {
      throw malformed("the server created a watch without an ID");
    }
    if (created.containsKey(id)) {
      throw malformed("the server created watch " + id + " twice");
    }
    List<WatchCreations.Result> results = creations.received(response);
    change(State.HELD_UP, State.OPEN);
    creationTimers.stop();
    for (WatchCreations.Result result : results) {
      if (result.response().getCanceled()) {
        ended(result.placement(), result.response());
      } else {
        created(id, result.placement(), sharedHeader(response));
      }
    }
    if (state != State.OVER) {
      requestCreations();
    }
  }

  /**
   * Returns the header of a create response. Each watch keeps its first header, so watches that are
   * created at the same revision share one object.
   */
  private ResponseHeader sharedHeader(WatchResponse response) {
    ResponseHeader header = Wire.header(response.getHeader());
    if (!header.equals(lastCreateHeader)) {
      lastCreateHeader = header;
    }
    return lastCreateHeader;
  }

  private void created(long id, WatchPlacement placement, ResponseHeader header) {
    lowestId = Math.min(lowestId, id);
    highestId = Math.max(highestId, id);
    fixes.setMemberId(header.memberId().value());
    manager.watchCreated(this);
    ResumableWatch watch = placement.watch();
    if (watch == null) {
      cancelOnServer(id); // the watch left before it was created
      return;
    }
    // This comes first, because it affects what the watch heartbeats can prove about the stream.
    progress.watchCreated(watch.next());
    rpc.setReadableKey(
        new ReadableKey(
            Wire.bytes(watch.range().firstKey().start()), !creations.usesRequestedIds()));
    Revision at = header.revision();
    var revisions = new RevisionAssembler(watch, this, at);
    var known = new Created(placement, watch, id, at, progress.requests(), revisions);
    created.put(id, known);
    placement.moveTo(known);
    watch.created(rpc, header, fixes.isProgressOrdered());
    if (!placement.hasLeft()
        && (watch.next() <= at.value() || manager.restoreCheck().suspectsRestore(watch))) {
      catchingUp.add(known);
      progress.watchCatchesUp();
    }
  }

  /** Handles a response with which the server cancels a watch, or rejects its create request. */
  private void ended(WatchPlacement placement, WatchResponse response) {
    ResumableWatch watch = detach(placement);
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
        failure(
            code,
            reason.isEmpty()
                ? "the server gave no reason for ending the watch; check etcd's log, and watch again"
                : Advice.addTo(reason, code)));
  }

  /** Called when the stream has run for a while without an oversized message. */
  private void endSearch() {
    if (group != null) {
      manager.searchEnded(group);
      // A stream with fragments stays reserved, because other watches do not need fragments.
      group = group.isFragmented ? group : null;
    }
  }

  void requestProgress() {
    progress.requestIfOrdered();
  }
}
