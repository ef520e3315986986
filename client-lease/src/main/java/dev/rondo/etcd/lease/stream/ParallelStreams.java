package dev.rondo.etcd.lease.stream;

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
 * The streams that carry renewals to one member. Usually that is one. But a follower forwards one
 * renewal of a stream per round trip to the leader, so it gets more streams while renewals queue.
 * Used by tasks only.
 */
public final class ParallelStreams {
  /** With members 10 ms apart, so many carry 3,000 renewals a second. */
  private static final int MAX_STREAMS = 64;

  /** How many renewals may queue in each stream before another one is opened. */
  private static final int MAX_QUEUE = 8;

  /** A further stream is closed after this time without a renewal. */
  private static final Duration MAX_IDLE = Duration.ofSeconds(10);

  /** No stream is added for this long after one has ended, because a proxy may limit them. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Calls calls;
  private final Function<Calls, RenewalStream> opener;
  private final List<RenewalStream> streams = new ArrayList<>(); // never empty
  private long mayGrowAt;

  public ParallelStreams(RenewalStream first, Calls calls, Function<Calls, RenewalStream> opener) {
    this.calls = calls;
    this.opener = opener;
    this.mayGrowAt = calls.scheduler().nanoTime();
    streams.add(first);
  }

  /** Returns the oldest stream, whose member the others prefer. */
  public RenewalStream first() {
    return streams.get(0);
  }

  public List<RenewalStream> all() {
    return Collections.unmodifiableList(streams);
  }

  public int inFlight() {
    return streams.stream().mapToInt(RenewalStream::inFlight).sum();
  }

  /** Returns the stream in which a renewal of this lease has no response. */
  public Optional<RenewalStream> awaiting(LeaseId id) {
    return streams.stream().filter(stream -> stream.isUnanswered(id)).findFirst();
  }

  /**
   * Returns the stream for the next renewal; empty if that has to wait.
   *
   * @param load how many renewals are due or in flight
   */
  public Optional<RenewalStream> next(int load) {
    resize(load);
    int share = Math.max(MAX_QUEUE, load / streams.size() + 1); // or the first to be ready gets all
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

  /** Goes on without a stream that has ended. Returns false if that is the first one. */
  public boolean drop(RenewalStream over) {
    mayGrowAt = calls.scheduler().nanoTime() + PAUSE.toNanos();
    return over != first() && streams.remove(over);
  }

  /** Goes on without a stream that one lease has ended. Returns false if there is no other. */
  public boolean replace(RenewalStream over) {
    return streams.size() > 1 && streams.remove(over);
  }
}
