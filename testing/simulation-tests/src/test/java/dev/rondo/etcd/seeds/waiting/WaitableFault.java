package dev.rondo.etcd.seeds.waiting;

import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.List;

/** The faults that end by themselves without an election, so that a client can wait them out. */
enum WaitableFault {
  /** The application loses its whole network. */
  OUTAGE {
    @Override
    void happen(ShortFaultRun run) {
      dropPackets(run, run.cluster.members());
    }
  },

  /** The path between the application and one member drops all packets. */
  STALLED_PATH {
    @Override
    void happen(ShortFaultRun run) {
      dropPackets(run, List.of(run.loop.oneOf(run.cluster.members())));
    }
  },

  /** The application's network loses up to 5 % of the packets. */
  PACKET_LOSS {
    @Override
    void happen(ShortFaultRun run) {
      setLossRate(run, run.loop.random().nextDouble(0.01, 0.05));
      run.cluster.advance(Duration.ofSeconds(10));
      setLossRate(run, 0);
    }
  },

  /** An operator compacts the store, and then defragments one member after the other. */
  MAINTENANCE {
    @Override
    void happen(ShortFaultRun run) {
      run.compact();
      Duration length = run.loop.millis(500, 8_000);
      for (SimulatedMember member : run.cluster.members()) {
        member.blockStore();
        run.cluster.advance(length);
        member.heal();
        run.cluster.advance(run.loop.millis(500, 2_000));
      }
    }
  },

  /** The process of a follower pauses, if the cluster has a follower. */
  PAUSED_FOLLOWER {
    @Override
    void happen(ShortFaultRun run) {
      for (SimulatedMember follower : run.cluster.followers().stream().limit(1).toList()) {
        Duration length = run.loop.millis(300, 8_000);
        run.calls.memberIsSilentFor(length);
        follower.freeze();
        run.cluster.advance(length);
        follower.heal();
      }
    }
  };

  /** Injects the fault for both clients, and returns when the fault has ended. */
  abstract void happen(ShortFaultRun run);

  /** Drops packets for 0.1 to 10 s, and returns once TCP has delivered what they carried. */
  private static void dropPackets(ShortFaultRun run, List<SimulatedMember> members) {
    Duration length = run.loop.millis(run.loop.chance(0.5) ? 100 : 2_000, 10_000);
    Duration longer = length.plus(ComparedCalls.TIMING_MARGIN);
    for (SimulatedMember member : members) {
      run.process.link(member).packetLoss().dropAllFor(length);
      run.waiting.process.link(member).packetLoss().dropAllFor(longer);
    }
    run.cluster.advance(longer.multipliedBy(2));
  }

  private static void setLossRate(ShortFaultRun run, double rate) {
    run.process.links().forEach(link -> link.packetLoss().setRate(rate));
    run.waiting.process.links().forEach(link -> link.packetLoss().setRate(rate));
  }
}
