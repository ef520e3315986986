package dev.rondo.etcd.seeds;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.seeds.fault.FaultEffect;
import dev.rondo.etcd.seeds.fault.FaultInjector;
import dev.rondo.etcd.seeds.kv.SteadyPuts;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.wire.RangeRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Draws the faults of a run. */
final class FaultDraw {
  private static final int MAX_FAULTS = 8;
  private static final Duration THROTTLE_PERIOD = Duration.ofMillis(200);

  private final RunContext run;
  private final EventLoop loop;
  private final ConsensusModel consensus;
  private final FaultInjector injector;
  private final Lane lane;

  FaultDraw(RunContext run) {
    this.run = run;
    this.loop = run.loop;
    this.consensus = run.cluster.consensus();
    this.injector = run.injector;
    this.lane = new Lane(loop, "faults", () -> false);
  }

  /**
   * Schedules one fault of one member, which lasts until the end. No other fault adds to the
   * manual's times then, and only a failover can meet them.
   */
  void scheduleOne() {
    List<Runnable> kinds =
        List.of(
            () -> injector.freeze(drawMember()),
            () -> blockForAll(drawMember()),
            () -> injector.kill(drawMember()),
            () -> injector.isolate(drawMember()),
            () -> injector.hang(drawMember()),
            () -> injector.lag(drawMember(), loop.millis(500, 3_000)),
            () -> injector.slowDisk(drawMember(), loop.millis(300, 1_500)));
    strikeAfter(
        loop.millis(500, 2_000),
        run.silencesBusyLeader() ? this::silenceLeader : loop.oneOf(kinds));
  }

  private void silenceLeader() {
    consensus
        .leader()
        .ifPresent(
            (loop.chance(0.3) && !run.cutsResponse()) || run.surprisesWriter()
                ? injector::freeze
                : this::blockDuringRead);
  }

  /**
   * Waits for a read of the steady writer, so that its response is cut in two. A run that is meant
   * to cut a response waits longer, because most reads go to other members, and aims at the second
   * half of the response.
   */
  private void blockDuringRead(SimulatedMember member) {
    Runnable block =
        () -> {
          if (!run.faults.hasAny(FaultEffect.SILENT)) {
            blockForAll(member);
          }
        };
    lane.after(Duration.ofMillis(run.cutsResponse() ? 3_000 : 500), block);
    member
        .load()
        .onRequest(
            request -> {
              if (request instanceof RangeRequest read
                  && read.getKey().toStringUtf8().equals(SteadyPuts.KEY)) {
                lane.after(run.cutsResponse() ? loop.millis(25, 45) : loop.millis(5, 30), block);
              }
            });
  }

  /** Schedules faults for this time. */
  void schedule(Duration length) {
    for (int faults = loop.random().nextInt(MAX_FAULTS + 1); faults > 0; faults--) {
      strikeAfter(momentWithin(length), loop.oneOf(kinds()));
    }
    if (loop.chance(run.setup.logins().isPresent() ? 0.4 : 0.05)) { // in which tokens expire
      strikeAfter(momentWithin(length.dividedBy(2)), this::cutPower);
    }
    if (loop.chance(
        run.clients.wasMemberReplaced() || run.setup.logins().isPresent() ? 0.35 : 0.15)) {
      Duration backup = momentWithin(length);
      lane.after(backup, () -> backUp(momentWithin(length.minus(backup))));
    }
    if (loop.chance(0.1)) {
      run.reach("close");
      Application closing = loop.oneOf(run.applications);
      closing.process.after(
          momentWithin(length),
          () -> {
            if (run.isWorking()) { // a pause may hold this back until the checks of the recovery
              closing.close();
            }
          });
    }
  }

  private List<Runnable> kinds() {
    return List.of(
        () -> atMember("kill", injector::kill),
        () -> atMember("freeze", injector::freeze),
        () -> atMember("isolate", injector::isolate),
        () -> atMember("hang", injector::hang),
        () -> atMember("lag", member -> injector.lag(member, loop.millis(10, 3_000))),
        () -> atMember("slow disk", member -> injector.slowDisk(member, loop.millis(300, 1_500))),
        () -> atMember("late", member -> injector.delayClients(member, loop.millis(2, 300))),
        () ->
            atMember("far from peers", member -> injector.delayPeers(member, loop.millis(2, 300))),
        () ->
            atMember(
                "throttle",
                member -> injector.throttle(member, loop.millis(10, 150), THROTTLE_PERIOD)),
        () -> atLinks("cut", injector::cut),
        () -> atLinks("block", injector::block),
        () ->
            atLinks(
                "disturb",
                (process, member) ->
                    injector.disturb(process, member, loop.oneOf(List.of(0.02, 0.2)))),
        this::cutOff,
        this::pause,
        this::transferLeadership,
        this::compact,
        this::cleanUp);
  }

  /** Lets a fault strike at some moment of a call. At random, most would miss all calls. */
  private void strikeAfter(Duration delay, Runnable fault) {
    lane.after(delay, () -> run.atNextCall(() -> lane.after(loop.millis(0.05, 10), fault)));
  }

  private Duration momentWithin(Duration length) {
    return Duration.ofNanos(loop.random().nextLong(length.toNanos()));
  }

  /** Some faults have to outlast the client's timeouts, or waiting would pass for a failover. */
  private void healLater(Runnable heal) {
    lane.after(loop.millis(loop.chance(0.3) ? 5_000 : 100, 15_000), heal);
  }

  private void atMember(String kind, Consumer<SimulatedMember> fault) {
    run.reach(kind);
    SimulatedMember member = drawMember();
    fault.accept(member);
    healLater(() -> injector.heal(member));
  }

  private SimulatedMember drawMember() {
    SimulatedMember any = loop.oneOf(consensus.members());
    return loop.chance(0.4) ? consensus.leader().orElse(any) : any;
  }

  private void blockForAll(SimulatedMember member) {
    run.applications.forEach(application -> injector.block(application.process, member));
  }

  private void atLinks(String kind, BiConsumer<SimulatedProcess, SimulatedMember> fault) {
    run.reach(kind);
    SimulatedProcess process = loop.oneOf(run.applications).process;
    List<SimulatedMember> all = consensus.members();
    List<SimulatedMember> members = loop.chance(0.5) ? all : List.of(loop.oneOf(all));
    members.forEach(member -> fault.accept(process, member));
    healLater(() -> members.stream().map(process::link).forEach(injector::healLink));
  }

  /** Keeps one application from all members for so long that its leases expire. */
  private void cutOff() {
    run.reach("cut off");
    SimulatedProcess process = loop.oneOf(run.applications).process;
    consensus.members().forEach(member -> injector.block(process, member));
    lane.after(loop.millis(3_000, 10_000), () -> process.links().forEach(injector::healLink));
  }

  /** Kills all members. One is back soon, and waits for a quorum. */
  private void cutPower() {
    run.reach("power cut");
    consensus.members().forEach(injector::kill);
    lane.after(loop.millis(10, 500), () -> injector.heal(loop.oneOf(consensus.members())));
    lane.after(loop.millis(2_000, 6_000), this::healMembers);
  }

  private void pause() {
    run.reach("pause");
    SimulatedProcess process = loop.oneOf(run.applications).process;
    injector.pause(process);
    healLater(() -> injector.resume(process));
  }

  private void transferLeadership() {
    SimulatedMember next = loop.oneOf(consensus.members());
    if (consensus.isInQuorum(next)) {
      run.reach("transfer");
      consensus.elect(next);
    }
  }

  private void compact() {
    run.reach("compaction");
    long last = run.history.current().revision();
    injector.compact(loop.chance(0.5) ? last : 1 + loop.random().nextLong(last));
  }

  /** Somebody deletes what belongs to a client: a lock, a bound key, a slot, or a lease. */
  private void cleanUp() {
    List<String> leased =
        run.history.current().range("").stream()
            .filter(kv -> !kv.lease().equals(LeaseId.NONE))
            .map(kv -> kv.key().utf8())
            .toList();
    if (!leased.isEmpty()) {
      run.reach("clean-up");
      if (loop.chance(0.5)) {
        injector.delete(loop.oneOf(leased));
      } else {
        injector.revoke(loop.oneOf(consensus.leaseIds()));
      }
    }
  }

  private void backUp(Duration untilRestore) {
    ConsensusModel.Backup backup = consensus.backup();
    strikeAfter(
        untilRestore,
        () -> {
          restore(backup);
          lane.after(loop.millis(10, 2_000), this::healMembers);
        });
  }

  private void restore(ConsensusModel.Backup backup) {
    run.reach("restore");
    injector.restore(backup);
    run.applications.forEach(Application::clusterRestored);
  }

  private void healMembers() {
    consensus.members().forEach(injector::heal);
  }

  /** Restores the cluster so quickly that a proxy can hide it from idle clients. */
  void restoreAtOnce() {
    restore(consensus.backup());
    healMembers();
    consensus.elect(loop.oneOf(consensus.members()));
  }

  /** Ends all faults. */
  void end() {
    lane.shutdownNow();
    healMembers();
    for (Application application : run.applications) {
      injector.resume(application.process);
      injector.repeatCalls(application.process, 0);
      application.process.links().forEach(injector::healLink);
    }
  }
}
