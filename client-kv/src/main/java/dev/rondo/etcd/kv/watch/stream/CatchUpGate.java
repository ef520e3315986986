package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.kv.watch.stream.WatchPlacement.Created;
import dev.rondo.etcd.wire.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the messages of newly created watches on one stream, until the client is sure that
 * these watches miss no changes. This applies to watches that start at a past revision, and to
 * watches whose member may have been restored from a backup.
 *
 * <p>The messages are released when two conditions hold. First, the {@link RestoreCheck} has
 * settled whether the store was restored. Second, either the member's etcd version reports all
 * compactions reliably, or a {@link HistoryCheck} has shown that etcd still has the changes. One
 * check covers all watches that were created before the check began.
 *
 * <p>A compaction can also overtake a watch while the member is still sending it past events. So
 * the history check is repeated for each further batch of those events, and once more when no batch
 * follows.
 *
 * <p>Accessed only by tasks of the {@link WatchManager}.
 */
final class CatchUpGate {
  /**
   * The minimum interval between two history checks, which is ignored while a message is being held
   * back. The interval is short because a compaction that happens before the check ends the watch.
   * etcd itself may take this long to start sending past events to a watch.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  /**
   * How long after a check the member may still be looking for a watch's next past events. etcd
   * does that every 100 ms. The time is short because a compaction within it ends the watch, even
   * if the watch had no events left to miss.
   */
  private static final Duration REPLAY_TIME = Duration.ofMillis(500);

  /** etcd sends past events in batches of at most this many revisions. */
  private static final int BATCH_REVISIONS = 1_000;

  /**
   * How many bytes can be held back without affecting the other watches on the stream. Each held
   * message beyond this limit reduces the number of messages that the stream requests from gRPC.
   */
  private static final int MAX_HELD_BYTES = 1 << 20;

  /**
   * The minimum size that is counted for a held message, so that {@link #MAX_HELD_BYTES} also
   * limits the number of small messages.
   */
  private static final int MIN_MESSAGE_BYTES = 1 << 10;

  private final WatchManager manager;
  private final WatchStream stream;
  private final MemberFixes member;
  private final Set<WatchPlacement> unchecked = new LinkedHashSet<>();
  private final Set<WatchPlacement> checkedBefore = new HashSet<>(); // a subset of unchecked
  private final Map<WatchPlacement, Timer> replaying = new HashMap<>(); // until their next check
  private final List<WatchResponse> held = new ArrayList<>();
  private long heldBytes;
  private int excessMessages;
  private @Nullable EtcdException heldEnd;
  private boolean isChecking;
  private @Nullable CompletableFuture<Long> reads; // of the last history check
  private @Nullable Timer intervalTimer; // null once the interval since the last check has passed

  CatchUpGate(WatchManager manager, WatchStream stream, MemberFixes member) {
    this.manager = manager;
    this.stream = stream;
    this.member = member;
  }

  void add(Created created) {
    unchecked.add(created.placement());
    created.watch().freshness().setHeldBack(true);
    checkSoon();
  }

  /**
   * Holds the message back if it may be for a watch that has not been checked yet, and returns
   * whether it did. A held message is passed to the stream again after the check.
   *
   * @param created the watch that has the message's watch ID; null if there is none
   */
  boolean holdsBack(WatchResponse response, @Nullable Created created) {
    if (created != null && !replaying.isEmpty() && response.getEventsCount() > 0) {
      checkAgain(created.placement());
    }
    if (unchecked.isEmpty() || response.getCreated() || response.getCompactRevision() != 0) {
      return false;
    }
    boolean mustWait =
        response.getWatchId() < 0 || (created != null && unchecked.contains(created.placement()));
    if (mustWait) {
      held.add(response);
      heldBytes += Math.max(response.getSerializedSize(), MIN_MESSAGE_BYTES);
      excessMessages += heldBytes > MAX_HELD_BYTES ? 1 : 0;
      checkSoon();
    }
    return mustWait;
  }

  /**
   * Returns the number of held messages beyond {@link #MAX_HELD_BYTES}. The stream must not request
   * new messages in their place.
   */
  int excessMessages() {
    return excessMessages;
  }

  /**
   * Returns whether the stream's failure must be handled only after the held messages. That is
   * necessary if the stream failed because of an oversized message, since a watch must get all
   * events before that message. After any other failure, the next stream receives the held events
   * again.
   */
  boolean holdsBackEnd(EtcdException failure) {
    heldEnd = failure.code() == Code.RESPONSE_TOO_LARGE && !held.isEmpty() ? failure : null;
    return heldEnd != null;
  }

  private void checkAgain(WatchPlacement placement) {
    Timer due = replaying.remove(placement);
    Timer.stop(due);
    if (due != null && placement.stage() instanceof Created created) {
      checkedBefore.add(placement);
      add(created);
    }
  }

  private void checkSoon() {
    boolean isDue = intervalTimer == null || !held.isEmpty();
    if (isDue && !isChecking && !unchecked.isEmpty()) {
      isChecking = true;
      manager.tasks().execute(() -> member.request(this::checkWhenCertain));
    }
  }

  private void checkWhenCertain(MemberFixes.WatchFixes fixes) {
    manager.restoreCheck().whenCertain(() -> check(fixes));
  }

  private void check(MemberFixes.WatchFixes fixes) {
    List<WatchPlacement> placements = List.copyOf(unchecked);
    List<ResumableWatch> watches = watches(placements);
    if (fixes.isHistoryComplete() || watches.isEmpty()) {
      release(placements);
      return;
    }
    Timer.stop(intervalTimer);
    intervalTimer = manager.tasks().after(CHECK_INTERVAL, this::intervalEnded);
    ResumableWatch oldest =
        Collections.min(watches, Comparator.comparingLong(ResumableWatch::next));
    reads =
        new HistoryCheck(manager.calls(), oldest.range().firstKey()).compactionFrom(oldest.next());
    manager.whenDone(
        reads, (compaction, failure) -> checked(placements, fixes, compaction, failure));
  }

  private void intervalEnded() {
    intervalTimer = null;
    checkSoon();
  }

  private void checked(
      List<WatchPlacement> placements,
      MemberFixes.WatchFixes fixes,
      @Nullable Long compaction,
      @Nullable Throwable failure) {
    List<Runnable> afterRelease = new ArrayList<>();
    for (WatchPlacement placement : placements) {
      ResumableWatch watch = placement.watch();
      if (watch != null && compaction != null) {
        boolean isRepeated = checkedBefore.contains(placement);
        long next = watch.next();
        // If the member cancels compacted watches reliably, it has either done so or caught up.
        if (!isRepeated || !fixes.cancelsCompactedWatches() || compaction == next) {
          watch.compactedAt(compaction);
        }
        afterRelease.add(() -> checkLaterIfReplaying(placement, next, isRepeated));
      } else if (watch != null) {
        stream.cancel(placement);
        watch.failed(
            failure instanceof EtcdException known
                ? known
                : stream.failure(
                    Code.CANCELLED,
                    "cannot check whether the watch's revisions were compacted, so the client"
                        + " restarts the watch"));
      }
    }
    release(placements);
    afterRelease.forEach(Runnable::run);
  }

  /**
   * Schedules another check if the member may have more past events for a watch: it has not sent
   * its first batch yet, or the latest batch may have been full.
   *
   * @param before the watch's next revision before it got the messages that were held back
   */
  private void checkLaterIfReplaying(WatchPlacement placement, long before, boolean isRepeated) {
    ResumableWatch watch = placement.watch();
    if (watch == null || !watch.freshness().isFromThePast(watch.next())) {
      return;
    }
    long advance = watch.next() - before;
    if (advance >= BATCH_REVISIONS || (advance == 0 && !isRepeated)) {
      replaying.put(placement, manager.tasks().after(REPLAY_TIME, () -> checkAgain(placement)));
    }
  }

  private static List<ResumableWatch> watches(List<WatchPlacement> placements) {
    return placements.stream().map(WatchPlacement::watch).filter(Objects::nonNull).toList();
  }

  private void release(List<WatchPlacement> placements) {
    placements.forEach(unchecked::remove);
    placements.forEach(checkedBefore::remove);
    isChecking = false;
    takeHeld().forEach(stream::receive);
    watches(placements).forEach(watch -> watch.freshness().setHeldBack(false));
    stream.requestMessages();
    if (heldEnd != null) {
      stream.onEnd(heldEnd);
    }
    checkSoon();
  }

  private List<WatchResponse> takeHeld() {
    List<WatchResponse> taken = List.copyOf(held);
    held.clear();
    heldBytes = 0;
    excessMessages = 0;
    return taken;
  }

  /** Discards the held messages and cancels the check, because the stream has ended. */
  void stop() {
    unchecked.clear();
    replaying.values().forEach(Timer::cancel);
    replaying.clear();
    takeHeld();
    Timer.stop(intervalTimer);
    if (reads != null) {
      reads.cancel(true);
    }
  }
}
