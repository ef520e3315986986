package dev.rondo.etcd.seeds;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.NetworkLink;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Draws the applications of a run, and its faults. */
final class FaultDraw {
  private static final int MAX_FAULTS = 8;
  private static final Duration THROTTLE_PERIOD = Duration.ofMillis(200);

  private final SeededRun run;
  private final EventLoop loop;
  private final ConsensusModel consensus;
  private final Lane lane;
  private final Queue<Runnable> due = new ArrayDeque<>(); // that wait for a call
  private @Nullable Application twin;
  private boolean isCalm = true;

  FaultDraw(SeededRun run) {
    this.run = run;
    this.loop = run.loop;
    this.consensus = run.cluster.consensus();
    this.lane = new Lane(loop, "faults", () -> false);
  }

  void startApplications() {
    if (loop.chance(0.15)) {
      startTwins();
    }
    for (int more = 1 + loop.random().nextInt(2); more > 0 || run.applications.size() < 2; more--) {
      Application application = add(loop.chance(0.5));
      application.etcd.kv().get("term"); // a client knows the term after two calls
      application.etcd.kv().get("term");
      if (application.isExactlyOnce() && loop.chance(0.5)) { // only then is a proxy harmless
        strike("proxy");
        application.process.proxy().repeat(loop.oneOf(List.of(0.05, 0.3, 0.8)));
      }
    }
  }

  private Application add(boolean isExactlyOnce) {
    Application application = new Application(run, isExactlyOnce);
    run.applications.add(application);
    return application;
  }

  /**
   * Starts two copies of one process image. Objects cannot be copied, so each does the same with
   * the same ids on the same store. The first then waits as an image does, and draws other ids.
   */
  private void startTwins() {
    strike("twin");
    long ids = loop.random().nextLong();
    ConsensusModel.Backup empty = consensus.backup();
    Application image = warmUp(ids);
    image.pause();
    image.process.seedIds(loop.random().nextLong());
    twin = image;
    consensus.rewind(empty);
    consensus.members().forEach(SimulatedMember::heal);
    consensus.elect(loop.oneOf(consensus.members()));
    warmUp(ids);
  }

  private Application warmUp(long ids) {
    Application application = add(true);
    application.process.seedIds(ids);
    application.etcd.kv().put("image", "warm");
    run.cluster.await(
        application
            .etcd
            .coordination()
            .lock(LockHolders.NAME)
            .acquire(Duration.ofSeconds(5))
            .closeAsync());
    return application;
  }

  /** Schedules faults for this time. */
  void schedule(Duration length) {
    Application image = twin;
    if (image != null) {
      lane.after(loop.millis(1, (double) length.toMillis()), image.process::resume);
    }
    List<Runnable> kinds =
        List.of(
            () -> atMember("kill", SimulatedMember::kill),
            () -> atMember("freeze", SimulatedMember::freeze),
            () -> atMember("isolate", SimulatedMember::isolate),
            () -> atMember("lag", member -> member.lag(loop.millis(10, 3_000))),
            () -> atMember("late", member -> member.delayClients(loop.millis(2, 300))),
            () -> atMember("far from peers", member -> member.delayPeers(loop.millis(2, 300))),
            () ->
                atMember(
                    "throttle", member -> member.throttle(loop.millis(10, 150), THROTTLE_PERIOD)),
            () -> atLinks("cut", NetworkLink::cut),
            () -> atLinks("block", NetworkLink::block),
            () -> atLinks("disturb", link -> link.disturb(loop.oneOf(List.of(0.02, 0.2)))),
            this::pause,
            this::transferLeadership,
            this::compact,
            this::cleanUp);
    for (int faults = loop.random().nextInt(MAX_FAULTS + 1); faults > 0; faults--) {
      Runnable fault = loop.oneOf(kinds);
      lane.after(momentWithin(length), () -> due.add(fault));
    }
    if (loop.chance(0.2)) {
      Duration backup = momentWithin(length);
      lane.after(backup, () -> backUp(momentWithin(length.minus(backup))));
    }
    if (loop.chance(0.1)) {
      strike("close");
      Application closing = loop.oneOf(run.applications);
      closing.process.after(momentWithin(length), closing::close);
    }
  }

  /**
   * Lets a fault that is due strike at some moment of this call. At random, most would miss all.
   */
  void callBegins() {
    while (!due.isEmpty()) {
      lane.after(loop.millis(0.05, 10), due.remove());
    }
  }

  /** Cuts all connections of an application within the time that a few requests take. */
  void cutSoon(Application application) {
    strike("cut");
    lane.after(loop.millis(2, 12), () -> application.process.links().forEach(NetworkLink::cut));
  }

  private Duration momentWithin(Duration length) {
    return Duration.ofNanos(loop.random().nextLong(length.toNanos()));
  }

  private void healLater(Runnable heal) {
    lane.after(loop.millis(100, 15_000), heal);
  }

  private void atMember(String kind, Consumer<SimulatedMember> fault) {
    strike(kind);
    SimulatedMember any = loop.oneOf(consensus.members());
    SimulatedMember member = loop.chance(0.4) ? consensus.leader().orElse(any) : any;
    fault.accept(member);
    healLater(member::heal);
  }

  private void atLinks(String kind, Consumer<NetworkLink> fault) {
    strike(kind);
    List<NetworkLink> all = loop.oneOf(run.applications).process.links();
    List<NetworkLink> links = loop.chance(0.5) ? all : List.of(loop.oneOf(all));
    links.forEach(fault);
    healLater(() -> links.forEach(NetworkLink::heal));
  }

  private void pause() {
    strike("pause");
    Application application = loop.oneOf(run.applications);
    application.pause();
    healLater(application.process::resume);
  }

  private void transferLeadership() {
    SimulatedMember next = loop.oneOf(consensus.members());
    if (consensus.isInQuorum(next)) {
      strike("transfer");
      consensus.elect(next);
    }
  }

  private void compact() {
    strike("compaction");
    long last = run.history.current().revision();
    consensus.compact(loop.chance(0.5) ? last : 1 + loop.random().nextLong(last));
  }

  /** Somebody deletes what belongs to a client: a lock, a bound key, a slot, or a lease. */
  private void cleanUp() {
    List<String> leased =
        run.history.current().range("").stream()
            .filter(kv -> !kv.lease().equals(LeaseId.NONE))
            .map(kv -> kv.key().utf8())
            .toList();
    if (!leased.isEmpty()) {
      strike("clean-up");
      if (loop.chance(0.5)) {
        consensus.delete(loop.oneOf(leased));
      } else {
        consensus.revoke(loop.oneOf(consensus.leaseIds()));
      }
    }
  }

  private void backUp(Duration untilRestore) {
    ConsensusModel.Backup backup = consensus.backup();
    lane.after(untilRestore, () -> due.add(() -> restore(backup)));
  }

  private void restore(ConsensusModel.Backup backup) {
    strike("restore");
    consensus.restore(backup);
    lane.after(loop.millis(10, 2_000), () -> consensus.members().forEach(SimulatedMember::heal));
  }

  private void strike(String kind) {
    isCalm = false;
    run.reach(kind);
  }

  /** Returns whether there has been no fault yet. */
  boolean isCalm() {
    return isCalm;
  }

  /** Ends all faults. */
  void end() {
    lane.shutdownNow();
    consensus.members().forEach(SimulatedMember::heal);
    for (Application application : run.applications) {
      application.process.resume();
      application.process.proxy().repeat(0);
      application.process.links().forEach(NetworkLink::heal);
    }
  }
}
