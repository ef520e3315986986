package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.auth.InitialUsers;
import dev.rondo.etcd.companion.consensus.ConsensusTimings;
import dev.rondo.etcd.companion.console.ConsoleSettings;
import dev.rondo.etcd.companion.engine.EngineSettings;
import dev.rondo.etcd.companion.engine.RequestLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The settings of a whole cluster. */
record CompanionSettings(
    int members,
    Map<Integer, CompanionMemberOptions> memberOptions,
    Timings timings,
    @Nullable CompanionTls tls,
    long quota,
    RequestLimits limits,
    InitialUsers users,
    Duration tokenTtl,
    CompanionAuthRules authRules,
    Duration watchProgressInterval,
    Duration leaseCheckpointInterval,
    boolean preVote,
    int restartElectionTicks,
    boolean strictReconfiguration,
    int snapshotEntries,
    @Nullable Path dataDir,
    boolean fsync,
    @Nullable AutoCompaction autoCompaction,
    @Nullable ConsoleSettings console,
    @Nullable FrontSettings front,
    Consumer<? super IllegalStateException> failureListener) {
  static final Duration DEFAULT_PROGRESS_INTERVAL = Duration.ofMinutes(10);
  static final int WHOLE_ELECTION_TIMEOUT = 0;
  static final Duration DEFAULT_CHECKPOINT_INTERVAL = Duration.ofMinutes(5);

  /**
   * Snapshots are cheap compared with the log entries that they replace, and rare enough not to
   * affect latency.
   */
  static final int DEFAULT_SNAPSHOT_ENTRIES = 20_000;

  /**
   * Returns a quota that is reached before the heap is full. Each member has a copy of the data,
   * and a second one while it loads a snapshot. One more share is for everything else.
   */
  static long heapQuota(int members) {
    long heap = Runtime.getRuntime().maxMemory();
    return Math.min(EngineSettings.DEFAULT_QUOTA, heap / (2L * members + 1));
  }

  CompanionMemberOptions options(int member) {
    return memberOptions.getOrDefault(member, new CompanionMemberOptions());
  }

  /** Returns the URL of the first member with another port. */
  ListenUrl frontUrl(int port) {
    return options(0).listenUrls(tls != null).get(0).withPort(port);
  }

  /** Refuses options for members that the cluster does not have. */
  void checkOptions(int count) {
    for (int member : memberOptions.keySet()) {
      if (member < 0 || member >= count) {
        throw new IllegalStateException(
            "there is no member "
                + member
                + ": members are numbered from 0, and the highest number is "
                + (count - 1));
      }
    }
  }

  /**
   * Returns how many of the newest entries stay in the log, for members that are slightly behind.
   */
  int keptEntries() {
    return snapshotEntries / 4;
  }

  ConsensusTimings consensusTimings() {
    var usual = ConsensusTimings.of(timings.electionTimeout(), timings.heartbeat());
    return restartElectionTicks == WHOLE_ELECTION_TIMEOUT
        ? usual
        : usual.withRestartElection(timings.heartbeat().multipliedBy(restartElectionTicks));
  }
}
