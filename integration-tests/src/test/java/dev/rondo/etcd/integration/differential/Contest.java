package dev.rondo.etcd.integration.differential;

import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdVersion;
import dev.rondo.etcd.wire.HashKVRequest;
import dev.rondo.etcd.wire.MemberPromoteRequest;
import dev.rondo.etcd.wire.WatchRequest;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Compares the companion with each etcd of this run. Used by one thread. */
final class Contest implements AutoCloseable {
  private final int members;
  private final Supplier<List<EtcdBackend>> etcds;
  private @Nullable List<Comparison> comparisons; // made for the first program

  /** Their clusters have this many members. */
  Contest(int members) {
    this(members, EtcdBackend::comparable);
  }

  /** Compares the companion with these etcds only. */
  Contest(int members, Supplier<List<EtcdBackend>> etcds) {
    this.members = members;
    this.etcds = etcds;
  }

  private List<Comparison> comparisons() {
    var companion = EtcdBackend.companion();
    return etcds.get().stream()
        .map(
            etcd ->
                new Comparison(
                    () -> Side.start(companion, members),
                    () -> Side.start(etcd, members),
                    isAnsweredAlikeBy(etcd.version(), members)))
        .toList();
  }

  /**
   * Returns which requests {@code version} handles like etcd 3.5.
   *
   * <p>Before 3.5, etcd reports progress for watches that start in the past before it has sent all
   * their events. It has no hash for the compacted revision, and hashes change during a compaction.
   * A follower that must promote a removed member retries with the leader until the request times
   * out.
   */
  private static Predicate<ProgramStep> isAnsweredAlikeBy(EtcdVersion version, int members) {
    if (version.isAtLeast(3, 5)) {
      return programStep -> true;
    }
    return step ->
        !(step.request() instanceof WatchRequest watch
                && watch.getCreateRequest().getStartRevision() != 0)
            && !(step.request() instanceof HashKVRequest hash
                && (hash.getRevision() != 0 || members > 1))
            && !(step.request() instanceof MemberPromoteRequest && members > 1);
  }

  void run(Program program) {
    if (comparisons == null) {
      comparisons = comparisons();
    }
    comparisons.forEach(comparison -> comparison.run(program));
  }

  @Override
  public void close() {
    if (comparisons != null) {
      comparisons.forEach(Comparison::close);
    }
  }
}
