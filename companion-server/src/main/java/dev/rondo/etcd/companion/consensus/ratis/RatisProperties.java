package dev.rondo.etcd.companion.consensus.ratis;

import dev.rondo.etcd.companion.consensus.Consensus;
import dev.rondo.etcd.companion.consensus.ConsensusTimings;
import dev.rondo.etcd.companion.consensus.MemberSettings;
import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.LeaderElection;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.RetryCache;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The settings of Ratis that differ from its defaults. */
final class RatisProperties {
  /**
   * How long a new member may take to load the state that it was sent; enough for a slow machine.
   */
  private static final Duration STAGING = Duration.ofSeconds(8);

  private static final SizeInBytes ENTRY = SizeInBytes.valueOf(Consensus.MAX_ENTRY_BYTES + 1024);

  /** Ratis looks into a directory when it starts. This one does not exist and is never created. */
  static final File NO_DIRECTORY = new File("rondo-companion-has-no-directory");

  private RatisProperties() {}

  static RaftProperties of(MemberSettings settings, boolean firstStart) {
    var properties = new RaftProperties();
    properties.set(RaftConfigKeys.Rpc.TYPE_KEY, LocalRpcType.class.getName());
    RaftServerConfigKeys.setStorageDir(properties, List.of(NO_DIRECTORY));
    RaftServerConfigKeys.setStagingTimeout(properties, time(STAGING));
    // Each request is sent only once and has its own id, so Ratis' cache against duplicates is not
    // needed.
    RetryCache.setExpiryTime(properties, time(Duration.ofSeconds(1)));
    setElections(properties, settings, firstStart);
    setLog(properties);
    return properties;
  }

  private static void setElections(
      RaftProperties properties, MemberSettings settings, boolean firstStart) {
    var consensusTimings = settings.timings();
    Rpc.setTimeoutMin(properties, time(consensusTimings.electionMin()));
    Rpc.setTimeoutMax(properties, time(consensusTimings.electionMax()));
    var first = firstStart ? consensusTimings.electionMin() : consensusTimings.restartElection();
    Rpc.setFirstElectionTimeoutMin(properties, time(first));
    Rpc.setFirstElectionTimeoutMax(properties, time(ConsensusTimings.electionMax(first)));
    LeaderElection.setPreVote(properties, settings.preVote());
    // How long a leader that has stepped down cannot be elected again.
    LeaderElection.setLeaderStepDownWaitTime(
        properties, time(consensusTimings.electionMax().multipliedBy(2)));
  }

  private static void setLog(RaftProperties properties) {
    Log.Appender.setBufferByteLimit(properties, ENTRY);
    // Followers learn of a commit with the next message, and LogSender sends one immediately.
    Log.setLogMetadataEnabled(properties, false);
    // LogReceiver keeps appends in order, without the JVM's common pool.
    Log.setAppendEntriesComposeEnabled(properties, false);
  }

  private static TimeDuration time(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }
}
