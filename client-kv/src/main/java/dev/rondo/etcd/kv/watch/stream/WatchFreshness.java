package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.balancer.internal.RpcStream;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * When a watch was last known to have received all changes. That is when its member was last known
 * to be current, unless the member is still sending it the past. Tasks of the {@link WatchManager}
 * write, and any thread reads.
 */
final class WatchFreshness {
  /**
   * etcd does not say when a watch has caught up, if the latest changes were to other keys. It
   * sends the next part of the past every 100 ms, unless that takes it longer.
   */
  private static final long CATCH_UP_NANOS = Duration.ofMillis(500).toNanos();

  /**
   * The stream that serves the watch.
   *
   * @param createdAt the revision of the member when it created the watch
   * @param validFrom earlier confirmations of the member do not count
   */
  private record Source(RpcStream<?> stream, long createdAt, long validFrom) {}

  private volatile long known; // from earlier streams, or the start of the watch
  private volatile @Nullable Source source;

  WatchFreshness(long now) {
    this.known = now;
  }

  /** Returns the time in nanoseconds. */
  long currentAt() {
    Source from = source;
    long before = known;
    if (from == null) {
      return before;
    }
    long confirmed = from.stream().currentAt().orElse(before);
    return confirmed - from.validFrom() >= 0 && confirmed - before > 0 ? confirmed : before;
  }

  /** Called when a member at this revision has created the watch, which needs {@code next}. */
  void created(RpcStream<?> stream, long revision, long next, long now) {
    source = new Source(stream, revision, next > revision ? known : now + CATCH_UP_NANOS);
  }

  /** Returns whether the member had this revision before it created the watch. */
  boolean isFromThePast(long revision) {
    Source at = source;
    return at != null && revision <= at.createdAt();
  }

  /** Called when the watch has received changes from the past, and needs {@code next}. */
  void receivedPast(long next, long now) {
    Source at = Objects.requireNonNull(source);
    created(at.stream(), at.createdAt(), next, now);
  }

  /** Called when the watch has left its stream. */
  void detached() {
    known = currentAt();
    source = null;
  }
}
