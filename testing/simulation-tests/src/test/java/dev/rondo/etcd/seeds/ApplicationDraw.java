package dev.rondo.etcd.seeds;

import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.seeds.lease.LockHolders;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.network.Addressing;
import java.time.Duration;
import java.util.List;

/** Draws the applications that make the calls of a run. */
final class ApplicationDraw {
  private final RunContext run;
  private final EventLoop loop;

  ApplicationDraw(RunContext run) {
    this.run = run;
    this.loop = run.loop;
  }

  /** Starts two to four applications for a run of this length. */
  void start(Duration length) {
    if (loop.chance(0.15)) {
      startTwins(length);
    }
    for (int more = 1 + loop.random().nextInt(2); more > 0 || run.applications.size() < 2; more--) {
      Application application = add(loop.chance(0.5));
      learnTerm(application);
      if (application.isExactlyOnce() && loop.chance(0.5)) { // only then is a proxy harmless
        run.reach("proxy");
        run.injector.repeatCalls(application.process, loop.oneOf(List.of(0.05, 0.3, 0.8)));
      }
    }
  }

  /** Starts an application that makes no further calls of its own. */
  void startIdle() {
    learnTerm(add(false));
  }

  /** A client knows the term after two calls. Before that, it may not notice a restore. */
  private static void learnTerm(Application application) {
    application.etcd.kv().get("term");
    application.etcd.kv().get("term");
  }

  private Application add(boolean isExactlyOnce) {
    Application application = new Application(run, isExactlyOnce);
    run.applications.add(application);
    if (run.front() == Addressing.REQUESTS && loop.chance(0.5)) {
      run.reach("early start");
      run.injector.withholdMembers(
          application.process, () -> run.cluster.advance(loop.millis(10, 500)));
    }
    return application;
  }

  /**
   * Starts two copies of one process image. Objects cannot be copied, so each does the same with
   * the same ids on the same store. The first then waits as an image does, and draws other ids.
   */
  private void startTwins(Duration length) {
    run.reach("twin");
    ConsensusModel consensus = run.cluster.consensus();
    long ids = loop.random().nextLong();
    ConsensusModel.Backup empty = consensus.backup();
    SimulatedProcess image = warmUp(ids).process;
    run.injector.pause(image);
    image.seedIds(loop.random().nextLong());

    consensus.members().forEach(run.injector::kill);
    consensus.rewind(empty);
    consensus.members().forEach(run.injector::heal);
    consensus.elect(loop.oneOf(consensus.members()));
    warmUp(ids);
    consensus.leaseIds().forEach(run.faults::leaseTaken); // either copy may revoke them
    run.after(loop.millis(1, (double) length.toMillis()), () -> run.injector.resume(image));
  }

  private Application warmUp(long ids) {
    Application application = add(true);
    application.process.seedIds(ids);
    application.etcd.kv().put("image", "warm");
    HeldLock lock =
        application.etcd.coordination().lock(LockHolders.NAME).acquire(Duration.ofSeconds(5));
    run.cluster.await(lock.closeAsync());
    return application;
  }
}
