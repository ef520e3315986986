package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.Fault;
import dev.rondo.etcd.testing.fault.MemberRole;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** What happens to the cluster in a round. Each scenario has a row in the tables. */
sealed interface FaultScenario {
  /** Returns the faults that the cluster must allow. */
  List<Fault> faults();

  /** Returns the role of the member that is hit first. */
  default MemberRole role() {
    return MemberRole.FOLLOWER;
  }

  /** Returns how the callers read. */
  default CalledOperation read() {
    return CalledOperation.READ;
  }

  /** Runs the scenario, and returns once all members serve again. */
  void run(FaultRound round, EtcdMember victim, Duration length)
      throws IOException, InterruptedException;

  /** One fault of one member. */
  record SingleFault(MemberRole role, Fault fault) implements FaultScenario {
    @Override
    public List<Fault> faults() {
      return List.of(fault);
    }

    @Override
    public void run(FaultRound round, EtcdMember victim, Duration length)
        throws IOException, InterruptedException {
      round.inflict(fault, victim, length);
    }

    @Override
    public String toString() {
      return role + " " + fault;
    }
  }

  /** Faults of several members, one after the other. */
  enum FaultSequence implements FaultScenario {
    ROLLING_RESTART,
    SECOND_FAULT;

    @Override
    public List<Fault> faults() {
      return this == ROLLING_RESTART
          ? List.of(Fault.STOPPED)
          : List.of(Fault.FROZEN, Fault.ISOLATED);
    }

    @Override
    public void run(FaultRound round, EtcdMember victim, Duration length)
        throws IOException, InterruptedException {
      if (this == ROLLING_RESTART) {
        for (EtcdMember member : round.cluster().members()) {
          round.inflict(Fault.STOPPED, member, length.dividedBy(4));
          Thread.sleep(length.dividedBy(4).toMillis());
        }
      } else {
        round.inflict(Fault.FROZEN, victim, length.dividedBy(2));
        Thread.sleep(length.dividedBy(2).toMillis());
        List<EtcdMember> others = new ArrayList<>(round.cluster().followers());
        others.remove(victim);
        round.inflict(Fault.ISOLATED, others.get(0), length);
      }
    }

    @Override
    public String toString() {
      return this == ROLLING_RESTART
          ? "rolling restart"
          : "a follower is frozen, then the other isolated";
    }
  }

  /**
   * No fault, but members at different distances. The leader is the farthest in the first round,
   * the nearest in the next, and so on.
   */
  record DistantMembers(CalledOperation read) implements FaultScenario {
    private static final List<Integer> MILLIS = List.of(0, 2, 30);

    @Override
    public List<Fault> faults() {
      return List.of(Fault.LATE); // for its proxies
    }

    @Override
    public void run(FaultRound round, EtcdMember victim, Duration length)
        throws IOException, InterruptedException {
      List<EtcdMember> members = new ArrayList<>(round.cluster().followers());
      members.add(round.cluster().leader());
      Collections.rotate(members, round.number());
      for (int i = 0; i < members.size(); i++) {
        members.get(i).delayClients(Duration.ofMillis(MILLIS.get(i)));
      }
      round.pass(length);
    }

    @Override
    public String toString() {
      return "members are 0, 2 and 30 ms away"
          + (read == CalledOperation.READ ? "" : ", serializable reads");
    }
  }
}
