package dev.rondo.etcd.companion.program.drill;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionMember;
import dev.rondo.etcd.companion.activity.CallRecording;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Waits for clients, runs one fault after the other, and prints a verdict for each. */
public final class Drill {
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);

  private final CompanionCluster cluster;
  private final DrillSettings settings;
  private final CallRecording recording;
  private final List<String> clients;

  private Drill(
      CompanionCluster cluster,
      DrillSettings settings,
      CallRecording recording,
      List<String> clients) {
    this.cluster = cluster;
    this.settings = settings;
    this.recording = recording;
    this.clients = clients;
  }

  /**
   * Returns whether every client has passed every fault.
   *
   * @throws IllegalStateException if too few clients call, or if the cluster does not recover
   */
  public static boolean run(CompanionCluster cluster, DrillSettings settings, PrintStream out)
      throws InterruptedException {
    var report = new DrillReport(settings, out);
    try (var recording = cluster.recordCalls()) {
      report.printInvitation(cluster.frontEndpoint().isPresent());
      var clients = awaitClients(recording, settings);
      report.printHeader(clients);
      var drill = new Drill(cluster, settings, recording, clients);
      for (var fault : settings.faults()) {
        drill.runFault(fault, report);
      }
    }
    report.printSummary();
    return report.hasPassed();
  }

  /** A single call, such as one that prepares data, does not start the drill. */
  private static List<String> awaitClients(CallRecording recording, DrillSettings settings)
      throws InterruptedException {
    var phase = new DrillPhase(recording);
    phase.observeUntil(
        () -> phase.steadyClients(settings.pause()).size() >= settings.clients(),
        settings.startTimeout());
    var clients = phase.steadyClients(settings.pause());
    if (clients.size() < settings.clients()) {
      throw new IllegalStateException(
          "only "
              + clients.size()
              + " of "
              + settings.clients()
              + " clients sent requests steadily before --wait expired; have each client read or"
              + " write several times a second (watches and lease renewals do not count)");
    }
    return clients;
  }

  private void runFault(DrillFault fault, DrillReport report) throws InterruptedException {
    boolean isRolling = fault == DrillFault.ROLLING_RESTART;
    var targets = isRolling ? cluster.members() : List.of(chooseTarget(fault.hitsLeader()));
    var length = isRolling ? settings.pause() : settings.length();
    var elections = new ArrayList<Duration>();
    var phase = new DrillPhase(recording);
    for (var member : targets) {
      fault.begin(member);
      var election = awaitLeader();
      elections.add(election);
      if (fault == DrillFault.FOLLOWER_SLOW) {
        phase.observe(settings.pause()); // the time that clients get to notice it
        phase.observeSlowCalls(member, length.minus(settings.pause()));
      } else {
        phase.observe(length.minus(election));
      }
      phase.countWaiting();
      fault.end(member);
      settle(phase);
    }
    report.printVerdicts(fault, Collections.max(elections), phase.finish(clients));
  }

  private Duration awaitLeader() {
    long began = System.nanoTime();
    cluster.awaitLeader();
    return Duration.ofNanos(System.nanoTime() - began);
  }

  /**
   * Gives the busiest member the role that the fault needs. Otherwise, a client that uses a single
   * member would pass by luck.
   */
  private CompanionMember chooseTarget(boolean mustLead) throws InterruptedException {
    var phase = new DrillPhase(recording);
    settle(phase);
    var members = cluster.members();
    var busiest = phase.busiest(members);
    if (busiest.isLeader() != mustLead) {
      int number = members.indexOf(busiest);
      cluster.moveLeader(mustLead ? number : (number + 1) % members.size());
      settle(phase);
    }
    return busiest;
  }

  /** Waits for the cluster, for a pause, and up to the limit for a success of each client. */
  private void settle(DrillPhase phase) throws InterruptedException {
    cluster.awaitReady(READY_TIMEOUT);
    phase.observe(settings.pause());
    long now = System.nanoTime();
    phase.observeUntil(
        () -> clients.stream().allMatch(client -> phase.tally(client).hasSucceededAfter(now)),
        settings.limit());
  }
}
