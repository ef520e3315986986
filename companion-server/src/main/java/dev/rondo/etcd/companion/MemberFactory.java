package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.consensus.Configuration;
import dev.rondo.etcd.companion.consensus.Consensus;
import dev.rondo.etcd.companion.consensus.Journal;
import dev.rondo.etcd.companion.consensus.MemberSettings;
import dev.rondo.etcd.companion.consensus.StateMachine;
import dev.rondo.etcd.companion.consensus.ratis.MemberMemory;
import dev.rondo.etcd.companion.consensus.ratis.RatisConsensus;
import dev.rondo.etcd.companion.data.DataDirectory;
import dev.rondo.etcd.companion.data.Disk;
import dev.rondo.etcd.companion.data.JournalSettings;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.companion.engine.EngineExecutors;
import dev.rondo.etcd.companion.engine.EngineSettings;
import dev.rondo.etcd.companion.engine.RestoredState;
import dev.rondo.etcd.companion.lease.Lessor;
import dev.rondo.etcd.companion.membership.MemberIds;
import dev.rondo.etcd.companion.storage.Store;
import dev.rondo.etcd.companion.watch.WatchHub;
import dev.rondo.etcd.companion.watch.WatchSettings;
import dev.rondo.etcd.wire.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Starts and restarts members, and keeps their data. */
final class MemberFactory implements AutoCloseable {
  private final CompanionSettings settings;
  private final ClusterResources resources;
  private final FailureMonitor failures;
  private final Map<Long, MemberMemory> memories = new ConcurrentHashMap<>();

  private final AtomicLong forgottenLogins = new AtomicLong(); // a log index

  // Set by open.
  private long clusterId;
  private List<Member> initialTable = List.of();
  private Journal journal = Journal.NONE;

  MemberFactory(CompanionSettings settings, ClusterResources resources, FailureMonitor failures) {
    this.settings = settings;
    this.resources = resources;
    this.failures = failures;
  }

  /**
   * Founds a cluster or restores the stored one. Called once, before any member starts.
   *
   * @return the members to start, by their numbers
   */
  SortedMap<Integer, Member> open(Function<Path, Disk> disks) {
    var founders = InitialMembers.founders(settings.members(), settings::options);
    var dataDir = settings.dataDir();
    if (dataDir == null) {
      return adopt(InitialMembers.ids(founders), founders);
    }
    var state = new RestoredState(founders, newLessor());
    var directory =
        DataDirectory.open(
            disks.apply(dataDir),
            InitialMembers.ids(founders),
            state,
            new JournalSettings(settings.fsync(), settings.snapshotEntries(), failures::report));
    journal = directory.journal();
    var members = adopt(directory.founders(), state.members());
    for (var member : members.values()) {
      state.snapshot().ifPresent(copy -> memories.put(member.getID(), new MemberMemory(copy)));
    }
    return members;
  }

  private SortedMap<Integer, Member> adopt(List<Long> founders, List<Member> table) {
    clusterId = MemberIds.cluster(founders);
    initialTable = table;
    return InitialMembers.numbered(founders, table);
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
    failures.check();
    var store = new Store(resources.background());
    var hub =
        new WatchHub(
            store,
            resources.streams(),
            resources.scheduler(),
            revision -> member.running().engine().header(revision),
            new WatchSettings(settings.watchProgressInterval(), settings.limits().messageBytes()));
    var engine =
        Engine.start(
            new EngineSettings(
                clusterId,
                member.id(),
                lives,
                member.name(),
                member.advertised(),
                initialTable,
                member.initial().voters(),
                settings.timings().electionTimeout(),
                settings.quota(),
                settings.strictReconfiguration(),
                settings.limits(),
                settings.tokenTtl(),
                settings.authRules() == CompanionAuthRules.ETCD_3_7),
            new EngineExecutors(resources.scheduler(), System::nanoTime, resources.readers()),
            store,
            newLessor(),
            machine -> consensus(member, machine));
    engine.auth().forgetTokens(forgottenLogins.get());
    engine.onFailure(failures::report);
    return new RunningMember(engine, hub);
  }

  /** Makes members that start later ignore the logins up to the log entry {@code index}. */
  void forgetTokens(long index) {
    forgottenLogins.accumulateAndGet(index, Math::max);
  }

  private Lessor newLessor() {
    return new Lessor(
        System::nanoTime,
        Lessor.minTtlSeconds(settings.timings().electionTimeout()),
        settings.leaseCheckpointInterval(),
        Lessor.RETRY_INTERVAL);
  }

  private Consensus consensus(CompanionMember member, StateMachine machine) {
    var membership =
        new MemberSettings(
            member.id(),
            member.initial(),
            settings.consensusTimings(),
            settings.preVote(),
            settings.keptEntries());
    var memory = memories.computeIfAbsent(member.id(), id -> new MemberMemory());
    try {
      return RatisConsensus.start(membership, resources.network(), machine, memory, journal);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + member + ": " + e.getMessage(), e);
    }
  }

  /** Releases the data. Call it after the members have stopped. */
  @Override
  public void close() {
    memories.clear();
    journal.close();
  }
}
