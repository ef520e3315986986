package dev.rondo.etcd.seeds.watch;

import dev.rondo.etcd.seeds.fault.FaultEffect;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.simulation.network.Addressing;
import java.time.Duration;

/** Compares the staleness of a watch or cache with the age of the oldest change that it lacks. */
public final class StalenessCheck {
  /** The staleness may be so much too low. */
  public static final Duration TOLERANCE = Duration.ofMillis(1_500);

  private StalenessCheck() {}

  static void check(RunContext run, Application application, Duration staleness, long changedAt) {
    Duration age = Duration.ofNanos(run.loop.now() - changedAt);
    run.check(
        age.minus(staleness).compareTo(TOLERANCE) <= 0
            || hangsBehindUnseenBalancer(run, application),
        "a watch or cache of %s is %s behind, but reports %s",
        application,
        age,
        staleness);
  }

  /**
   * With one member, no response shows a balancer of requests. Heartbeats may then use another of
   * its connections than the watch. The guide names this limit.
   */
  static boolean hangsBehindUnseenBalancer(RunContext run, Application application) {
    return run.front() == Addressing.REQUESTS
        && run.setup.members() == 1
        && run.faults
            .since(run.loop.now(), application.process)
            .anyMatch(fault -> fault.effect() == FaultEffect.SILENT);
  }
}
