package dev.rondo.etcd.seeds.fault;

import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.NetworkLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Begins and ends faults, and keeps the {@link FaultLog} in step with them. */
public final class FaultInjector {
  private static final Duration NOTICEABLE = Duration.ofMillis(10);

  private final EventLoop loop;
  private final ConsensusModel consensus;
  private final FaultLog log;
  private final Map<Object, List<LoggedFault>> open = new HashMap<>(); // by member, link or process

  public FaultInjector(SimulatedCluster cluster, FaultLog log) {
    this.loop = cluster.loop();
    this.consensus = cluster.consensus();
    this.log = log;
    consensus.onElection(() -> log.add(FaultEffect.ELECTION, null, null));
  }

  public void kill(SimulatedMember member) {
    begin(FaultEffect.BROKEN, member);
    member.kill();
  }

  public void freeze(SimulatedMember member) {
    begin(FaultEffect.SILENT, member);
    member.freeze();
  }

  /** Isolates a member from its peers, if it has any. */
  public void isolate(SimulatedMember member) {
    if (consensus.members().size() > 1) {
      begin(FaultEffect.ISOLATED, member);
      member.isolate();
    }
  }

  public void hang(SimulatedMember member) {
    begin(FaultEffect.HUNG, member);
    member.lag(Duration.ofHours(1));
  }

  public void lag(SimulatedMember member, Duration delay) {
    begin(FaultEffect.BEHIND, member).setDelay(delay);
    member.lag(delay);
  }

  public void delayPeers(SimulatedMember member, Duration delay) {
    begin(FaultEffect.BEHIND, member).setDelay(delay);
    member.delayPeers(delay);
  }

  public void slowDisk(SimulatedMember member, Duration delay) {
    begin(FaultEffect.SLOW_DISK, member).setDelay(delay);
    member.slowDisk(delay);
  }

  public void delayClients(SimulatedMember member, Duration delay) {
    begin(FaultEffect.LATE, member).setDelay(delay);
    member.delayClients(delay);
  }

  public void throttle(SimulatedMember member, Duration running, Duration period) {
    begin(FaultEffect.LATE, member).setDelay(period);
    member.throttle(running, period);
  }

  /** Ends all faults of a member. */
  public void heal(SimulatedMember member) {
    end(member);
    member.heal();
  }

  public void cut(SimulatedProcess process, SimulatedMember member) {
    log.add(FaultEffect.BROKEN, member, process);
    process.link(member).cut();
  }

  public void goAway(SimulatedProcess process, SimulatedMember member) {
    log.add(FaultEffect.BROKEN, member, process);
    process.link(member).goAway();
  }

  public void block(SimulatedProcess process, SimulatedMember member) {
    NetworkLink link = process.link(member);
    openAt(link).add(log.begin(FaultEffect.SILENT, member, process));
    link.block();
  }

  /** Disturbs a share of the messages of a link. Each of them counts as a fault of its own. */
  public void disturb(SimulatedProcess process, SimulatedMember member, double rate) {
    NetworkLink link = process.link(member);
    link.onDisturbance(
        delay -> {
          FaultEffect effect = delay.isZero() ? FaultEffect.BROKEN : FaultEffect.SILENT;
          log.begin(effect, member, process).endAt(loop.now() + delay.toNanos());
        });
    link.onOneWay(time -> log.add(FaultEffect.ONE_WAY, member, process).setDelay(time));
    link.disturb(rate);
  }

  /** Logs the times in which messages wait for the bandwidth of a link. */
  public void logTransfers(SimulatedProcess process, SimulatedMember member) {
    AtomicLong loggedUntil = new AtomicLong();
    process
        .link(member)
        .onTransfer(
            time -> {
              long end = loop.now() + time.toNanos();
              if (end - Math.max(loop.now(), loggedUntil.get()) > NOTICEABLE.toNanos()) {
                loggedUntil.set(end);
                log.begin(FaultEffect.TRANSFER, member, process).endAt(end);
              }
            });
  }

  /** Has a balancer of requests reach no member for a while, as before etcd is up. */
  public void withholdMembers(SimulatedProcess process, Runnable meanwhile) {
    LoggedFault fault = log.begin(FaultEffect.BROKEN, null, process);
    process.front().offer(List.of());
    meanwhile.run();
    process.front().offer(consensus.members());
    fault.endAt(loop.now());
  }

  /** Ends all faults of a link. */
  public void healLink(NetworkLink link) {
    end(link);
    link.heal();
  }

  /** Has a proxy repeat a share of the calls. Each of them counts as a fault of its own. */
  public void repeatCalls(SimulatedProcess process, double rate) {
    process.proxy().onRepeat(member -> log.add(FaultEffect.REPEATED, member, process));
    process.proxy().repeat(rate);
  }

  public void pause(SimulatedProcess process) {
    openAt(process).add(log.begin(FaultEffect.PAUSED, null, process));
    process.pause();
  }

  public void resume(SimulatedProcess process) {
    end(process);
    process.resume();
  }

  public void compact(long revision) {
    log.add(FaultEffect.COMPACTED, null, null);
    consensus.compact(revision);
  }

  public void delete(String key) {
    log.keyTaken(key);
    consensus.delete(key);
  }

  public void revoke(long lease) {
    log.leaseTaken(lease);
    consensus.revoke(lease);
  }

  /** Kills all members. They start with the backup once they are healed. */
  public void restore(ConsensusModel.Backup backup) {
    log.add(FaultEffect.REMOVED, null, null);
    consensus.members().forEach(this::kill);
    consensus.restore(backup);
  }

  private LoggedFault begin(FaultEffect effect, SimulatedMember member) {
    LoggedFault fault = log.begin(effect, member, null);
    openAt(member).add(fault);
    return fault;
  }

  private List<LoggedFault> openAt(Object place) {
    return open.computeIfAbsent(place, any -> new ArrayList<>());
  }

  private void end(Object place) {
    openAt(place).forEach(fault -> fault.endAt(loop.now()));
    open.remove(place);
  }
}
