package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.Calls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The streams that carry renewals to one member. Usually there is a single stream. A follower,
 * however, forwards only one renewal per stream in each round trip to the leader, so more streams
 * are opened when renewals queue up there. The same is done for a leader that is slow to answer
 * every renewal. Confined to the renewer's task loop.
 */
final class ParallelStreams {
  /** Limits the streams per member. At a 20 ms round trip, 64 carry about 3,000 renewals/s. */
  private static final int MAX_STREAMS = 64;

  /** How many renewals may queue in each stream before another stream is opened. */
  private static final int MAX_QUEUE = 8;

  /** How long an additional stream must be idle before it is closed. */
  private static final Duration MAX_IDLE = Duration.ofSeconds(10);

  /**
   * How long to wait before adding a stream after one has ended. The stream may have ended because
   * a proxy limits the number of streams.
   */
  private static final Duration GROWTH_BACKOFF = Duration.ofSeconds(1);

  private final Calls calls;
  private final Function<Calls, RenewalStream> opener;
  private final List<RenewalStream> streams = new ArrayList<>(); // never empty
  private long mayGrowAt;

  ParallelStreams(RenewalStream first, Calls calls, Function<Calls, RenewalStream> opener) {
    this.calls = calls;
    this.opener = opener;
    this.mayGrowAt = calls.scheduler().nanoTime();
    streams.add(first);
  }

  /** Returns the oldest stream. Additional streams are opened to the same member if possible. */
  RenewalStream first() {
    return streams.get(0);
  }

  List<RenewalStream> all() {
    return Collections.unmodifiableList(streams);
  }

  int inFlight() {
    return streams.stream().mapToInt(RenewalStream::inFlight).sum();
  }

  /** Returns the stream that has an unanswered renewal of this lease, if there is one. */
  Optional<RenewalStream> awaiting(LeaseId id) {
    return streams.stream().filter(stream -> stream.isUnanswered(id)).findFirst();
  }

  /**
   * Returns the stream for the next renewal; empty if no stream can take a renewal now. Also opens
   * or closes streams to match the load.
   *
   * @param load how many renewals are queued or in flight
   */
  Optional<RenewalStream> next(int load) {
    resize(load);
    // Cap each stream's share, or the first stream to become ready would get all renewals.
    int share = Math.max(MAX_QUEUE, load / streams.size() + 1);
    return streams.stream()
        .filter(stream -> stream.inFlight() < share && stream.isReady())
        .min(Comparator.comparingInt(RenewalStream::inFlight));
  }

  private void resize(int load) {
    int wanted = Math.min(1 + load / MAX_QUEUE, Math.min(first().maxParallel(), MAX_STREAMS));
    while (streams.size() < wanted && calls.scheduler().nanoTime() - mayGrowAt >= 0) {
      streams.add(opener.apply(calls.preferring(first().member().orElseThrow())));
    }
    while (streams.size() > wanted && isIdle(streams.get(streams.size() - 1))) {
      streams.remove(streams.size() - 1).cancel("fewer streams are enough");
    }
  }

  private boolean isIdle(RenewalStream stream) {
    return stream.inFlight() == 0
        && !stream.hasAnsweredSince(calls.scheduler().nanoTime() - MAX_IDLE.toNanos());
  }

  /**
   * Removes an additional stream that has ended, and stops adding streams for a while. Returns
   * false if {@code over} is the first stream, which is not removed.
   */
  boolean drop(RenewalStream over) {
    mayGrowAt = calls.scheduler().nanoTime() + GROWTH_BACKOFF.toNanos();
    return over != first() && streams.remove(over);
  }

  /**
   * Removes a stream that the server has ended because of a single lease. Returns false if it is
   * the only stream, which is not removed.
   */
  boolean replace(RenewalStream over) {
    return streams.size() > 1 && streams.remove(over);
  }
}
