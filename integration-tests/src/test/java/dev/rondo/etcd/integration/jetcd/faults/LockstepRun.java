package dev.rondo.etcd.integration.jetcd.faults;

import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.integration.jetcd.faults.ClusterFault.Mishap;
import dev.rondo.etcd.integration.jetcd.faults.ClusterFault.Victims;
import dev.rondo.etcd.integration.jetcd.faults.program.RoundStep;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.Lengths;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Steps the program on all jars at once through faults of one cluster, each with its own keys. */
final class LockstepRun implements AutoCloseable {
  private static final int BURST = Lengths.of(20_000, 30_000);
  private static final int REVISIONS_AFTER_BACKUP = 1000;
  private static final Duration BURST_LIMIT = Duration.ofMinutes(3);

  private final EtcdCluster cluster;
  private final Path folder;
  private final List<ProgramProcess> programs = new ArrayList<>();
  private final Map<ClientJar, List<String>> stuck = new EnumMap<>(ClientJar.class);
  private int rounds;

  LockstepRun(EtcdCluster cluster, Path folder) {
    this.cluster = cluster;
    this.folder = folder;
  }

  /** Starts the program; jetcd comes first. */
  void add(ClientJar jar, List<String> command) throws IOException {
    programs.add(ProgramProcess.start(jar, command, folder));
  }

  /** Runs one round, and compares each of our jars with jetcd. */
  List<RoundComparison> round(ClusterFault fault, long seed) {
    boolean isBurst = fault.mishap() == Mishap.BURST;
    Path backup = folder.resolve("backup" + ++rounds);
    for (ProgramProcess program : programs) {
      program.beginRound(rounds, seed, isBurst ? BURST : 0);
      stuck.put(program.jar(), new ArrayList<>());
    }
    Set<RoundStep> lossy = EnumSet.noneOf(RoundStep.class);

    long term = term();
    take(RoundStep.OPEN);
    if (fault.mishap().isRestore()) {
      backUp(backup);
    }
    take(RoundStep.BEFORE);
    if (term() != term) { // a busy machine can cause an election
      lossy.addAll(List.of(RoundStep.OPEN, RoundStep.BEFORE));
    }

    List<Process> clients = programs.stream().map(ProgramProcess::process).toList();
    fault.inflict(
        cluster, clients, backup, () -> programs.forEach(program -> startCalls(program, isBurst)));
    boolean hitsLeader = cluster.members().size() > 1 && fault.victims() != Victims.FOLLOWER;
    if (hitsLeader || isBurst || term() != term) {
      lossy.add(RoundStep.DURING);
    }

    term = term();
    take(RoundStep.AFTER);
    take(RoundStep.CHECK);
    if (term() != term) {
      lossy.addAll(List.of(RoundStep.DURING, RoundStep.AFTER));
    }
    return compare(fault, lossy);
  }

  /**
   * Makes a backup, and leaves it far behind. No client can notice a restore if others write past
   * its last revision before it has reconnected.
   */
  private void backUp(Path file) {
    cluster.backUp(file);
    try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      AsyncKvClient kv = etcd.kv().with(call -> call.idempotent(true)).async();
      Stream.generate(() -> kv.put("filler", ""))
          .limit(REVISIONS_AFTER_BACKUP)
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  private long term() {
    return await()
        .atMost(Duration.ofMinutes(1))
        .ignoreException(IllegalStateException.class)
        .until(() -> cluster.leader().status().getRaftTerm(), term -> term > 0);
  }

  private void take(RoundStep step) {
    programs.forEach(program -> program.start(step));
    for (ProgramProcess program : programs) {
      // Before the fault, jetcd gets all the time that it needs: its keys must be in the backup.
      ClientJar patient = step.compareTo(RoundStep.DURING) < 0 ? ClientJar.RONDO : program.jar();
      finish(program, patient.stepLimit());
    }
  }

  private void startCalls(ProgramProcess program, boolean isBurst) {
    program.start(RoundStep.DURING);
    if (isBurst) { // one at a time, so that no client suffers from the load of another
      finish(program, BURST_LIMIT);
    }
  }

  private void finish(ProgramProcess program, Duration limit) {
    List<String> blocked = stuck.get(program.jar());
    boolean hasFailed = program.jar() != ClientJar.JETCD && !blocked.isEmpty();
    blocked.addAll(program.finish(hasFailed ? Duration.ZERO : limit));
  }

  private List<RoundComparison> compare(ClusterFault fault, Set<RoundStep> lossy) {
    List<RoundOutcome> outcomes =
        programs.stream()
            .map(one -> new RoundOutcome(one.jar(), one.endRound(), stuck.get(one.jar())))
            .toList();
    return outcomes.stream()
        .skip(1)
        .map(ours -> new RoundComparison(fault, lossy, outcomes.get(0), ours))
        .toList();
  }

  @Override
  public void close() {
    programs.forEach(ProgramProcess::close);
  }
}
