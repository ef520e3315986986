package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.consensus.Configuration;
import dev.rondo.etcd.companion.consensus.Consensus;
import dev.rondo.etcd.companion.consensus.MemberSettings;
import dev.rondo.etcd.companion.consensus.StateMachine;
import dev.rondo.etcd.companion.consensus.ratis.RatisConsensus;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.companion.engine.EngineExecutors;
import dev.rondo.etcd.companion.engine.EngineSettings;
import dev.rondo.etcd.companion.lease.Lessor;
import dev.rondo.etcd.companion.storage.Store;
import dev.rondo.etcd.companion.watch.WatchHub;
import dev.rondo.etcd.companion.watch.WatchSettings;
import dev.rondo.etcd.wire.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;

/** Starts and restarts members. */
final class MemberFactory {
  private final CompanionSettings settings;
  private final ClusterResources resources;
  private long clusterId;
  private List<Member> founders = List.of();

  MemberFactory(CompanionSettings settings, ClusterResources resources) {
    this.settings = settings;
    this.resources = resources;
  }

  /** Sets the initial members of the cluster. Called once, before any member starts. */
  void setFounders(long clusterId, List<Member> founders) {
    this.clusterId = clusterId;
    this.founders = List.copyOf(founders);
  }

  /**
   * Returns the configuration with which a member joins a running cluster. Every new member is a
   * learner at first.
   */
  static Configuration joining(long id, List<Member> members) {
    var voters = new HashSet<Long>();
    var learners = new HashSet<Long>();
    for (var member : members) {
      boolean isVoter =
          !member.getIsLearner() && member.getID() != id && !member.getName().isEmpty();
      (isVoter ? voters : learners).add(member.getID());
    }
    return new Configuration(voters, learners);
  }

  /**
   * Starts a member, which joins the consensus immediately.
   *
   * @param lives the number of times that the member was started, this start included
   */
  RunningMember start(CompanionMember member, long lives) {
    var timings = settings.timings();
    var store = new Store(resources.background());
    var hub =
        new WatchHub(
            store,
            resources.streams(),
            resources.scheduler(),
            revision -> member.running().engine().header(revision),
            new WatchSettings(
                settings.watchProgressInterval(), WatchSettings.DEFAULT.fragmentBytes()));
    var leases =
        new Lessor(
            System::nanoTime,
            Lessor.minTtlSeconds(timings.electionTimeout()),
            settings.leaseCheckpointInterval(),
            Lessor.RETRY_INTERVAL);
    var engine =
        Engine.start(
            new EngineSettings(
                clusterId,
                member.id(),
                lives,
                member.name(),
                member.advertised(),
                founders,
                member.initial().voters(),
                timings.electionTimeout(),
                settings.quota(),
                settings.strictReconfiguration()),
            new EngineExecutors(resources.scheduler(), System::nanoTime, resources.readers()),
            store,
            leases,
            machine -> consensus(member, machine));
    return new RunningMember(engine, hub);
  }

  private Consensus consensus(CompanionMember member, StateMachine machine) {
    var membership =
        new MemberSettings(
            member.id(),
            member.initial(),
            resources.folder().resolve(Long.toHexString(member.id())),
            settings.consensusTimings(),
            settings.preVote(),
            settings.snapshotEntries(),
            settings.keptEntries());
    try {
      return RatisConsensus.start(membership, resources.network(), machine);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + member, e);
    }
  }
}
