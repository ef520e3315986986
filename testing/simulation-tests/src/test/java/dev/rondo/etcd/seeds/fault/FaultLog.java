package dev.rondo.etcd.seeds.fault;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The faults of a run so far. A check asks here whether one of them explains what it has seen. */
public final class FaultLog {
  private final EventLoop loop;
  private final List<LoggedFault> faults = new ArrayList<>();
  private final Set<String> takenKeys = new HashSet<>();
  private final Set<Long> takenLeases = new HashSet<>();

  public FaultLog(EventLoop loop) {
    this.loop = loop;
  }

  /** Adds a fault that lasts until it is ended. Null stands for all members, or all processes. */
  public LoggedFault begin(
      FaultEffect effect, @Nullable SimulatedMember member, @Nullable SimulatedProcess process) {
    LoggedFault fault = new LoggedFault(effect, member, process, loop.now());
    faults.add(fault);
    return fault;
  }

  /** Adds a fault that takes no time. */
  LoggedFault add(
      FaultEffect effect, @Nullable SimulatedMember member, @Nullable SimulatedProcess process) {
    LoggedFault fault = begin(effect, member, process);
    fault.endAt(loop.now());
    return fault;
  }

  /** Returns the faults that were there at some moment since this time, the oldest first. */
  public Stream<LoggedFault> since(long time) {
    return faults.stream().filter(fault -> fault.lastsUntil(time));
  }

  /** As {@link #since(long)}, but only those that concern one process. */
  public Stream<LoggedFault> since(long time, SimulatedProcess process) {
    return since(time).filter(fault -> fault.concerns(process));
  }

  /** Returns whether the run has had a fault with one of these effects. */
  public boolean hasAny(FaultEffect... effects) {
    return faults.stream().anyMatch(fault -> fault.isAnyOf(effects));
  }

  void keyTaken(String key) {
    takenKeys.add(key);
    add(FaultEffect.REMOVED, null, null);
  }

  /** Records that somebody else than its owner revokes a lease, or may do so at any time. */
  public void leaseTaken(long lease) {
    takenLeases.add(lease);
    add(FaultEffect.REMOVED, null, null);
  }

  /** Returns whether a lease was taken from its owner, who learns of that only later. */
  public boolean wasTaken(LeaseId lease) {
    return takenLeases.contains(lease.value());
  }

  /** Returns whether a key or its lease was taken from its owner. */
  public boolean wasTaken(KeyValue kv) {
    return takenKeys.contains(kv.key().utf8()) || wasTaken(kv.lease());
  }
}
