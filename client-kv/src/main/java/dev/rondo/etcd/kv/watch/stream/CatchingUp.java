package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.kv.watch.stream.WatchPlacement.Created;
import dev.rondo.etcd.wire.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The watches of a stream that were created at a past revision, or by a member that is behind.
 * Their messages are held back until the {@link RestoreCheck} has no doubt, and the member's
 * version or a {@link HistoryCheck} shows that no changes are missing. One check is for all watches
 * that were created before it began. Accessed only by tasks of the {@link WatchManager}.
 */
final class CatchingUp {
  /**
   * The time from one check to the next, unless a message waits. It is not longer because a
   * compaction before the check ends a watch. etcd may take as long to send a watch its past.
   */
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** While no more than this is held back, the other watches of the stream do not notice it. */
  private static final int MAX_HELD_BYTES = 1 << 20;

  /** What a small message counts for, so that their number is limited too. */
  private static final int MIN_MESSAGE_BYTES = 1 << 10;

  private final WatchManager manager;
  private final WatchStream stream;
  private final MemberFixes member;
  private final Set<WatchPlacement> unchecked = new LinkedHashSet<>();
  private final List<WatchResponse> held = new ArrayList<>();
  private long heldBytes;
  private int excessMessages;
  private @Nullable EtcdException heldEnd;
  private boolean isChecking;
  private @Nullable CompletableFuture<Long> reads; // of the last check
  private @Nullable Timer pause; // null when it is over

  CatchingUp(WatchManager manager, WatchStream stream, MemberFixes member) {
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
   * Returns whether a message must wait. If so, the stream gets it again later.
   *
   * @param created the watch with the id of the message, if any
   */
  boolean holdsBack(WatchResponse response, @Nullable Created created) {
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

  /** Returns for how many held messages the stream must not request others. */
  int excessMessages() {
    return excessMessages;
  }

  /**
   * Returns whether the end of the stream must wait, because a watch is to get all events before
   * one that is too large. After other failures, the next stream sends the events again.
   */
  boolean holdsBackEnd(EtcdException failure) {
    heldEnd = failure.code() == Code.RESPONSE_TOO_LARGE && !held.isEmpty() ? failure : null;
    return heldEnd != null;
  }

  private void checkSoon() {
    boolean isDue = pause == null || !held.isEmpty();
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
    Timer.stop(pause);
    pause = manager.tasks().after(PAUSE, this::pauseEnded);
    ResumableWatch oldest =
        Collections.min(watches, Comparator.comparingLong(ResumableWatch::next));
    reads =
        new HistoryCheck(manager.calls(), oldest.range().firstKey()).compactionFrom(oldest.next());
    manager.whenDone(reads, (compaction, failure) -> checked(placements, compaction, failure));
  }

  private void pauseEnded() {
    pause = null;
    checkSoon();
  }

  private void checked(
      List<WatchPlacement> placements, @Nullable Long compaction, @Nullable Throwable failure) {
    for (WatchPlacement placement : placements) {
      ResumableWatch watch = placement.watch();
      if (watch != null && compaction != null) {
        watch.compactedAt(compaction);
      } else if (watch != null) {
        stream.cancel(placement);
        watch.failed(
            failure instanceof EtcdException known
                ? known
                : stream.failure(
                    Code.CANCELLED, "cannot check whether the watch's revisions were compacted"));
      }
    }
    release(placements);
  }

  private static List<ResumableWatch> watches(List<WatchPlacement> placements) {
    return placements.stream().map(WatchPlacement::watch).filter(Objects::nonNull).toList();
  }

  private void release(List<WatchPlacement> placements) {
    placements.forEach(unchecked::remove);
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

  /** Called when the stream is over. */
  void stop() {
    unchecked.clear();
    takeHeld();
    Timer.stop(pause);
    if (reads != null) {
      reads.cancel(true);
    }
  }
}
