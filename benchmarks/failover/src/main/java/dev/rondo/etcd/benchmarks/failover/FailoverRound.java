package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Runs one fault once, with a new cluster and a new JVM for each client. All clients run at the
 * same time.
 */
final class FailoverRound {
  /** The time in which clients read to find out which members they use. */
  private static final Duration SPREADING = Duration.ofSeconds(1);

  private final FailoverSettings failoverSettings;
  private final FailoverRow failoverRow;

  private final Consumer<String> news;

  FailoverRound(FailoverSettings failoverSettings, FailoverRow failoverRow, Consumer<String> news) {
    this.failoverSettings = failoverSettings;
    this.failoverRow = failoverRow;
    this.news = news;
  }

  /** Returns the figures of each client. */
  Map<String, Figures> run(EtcdBackend backend, List<Contestant> contestants)
      throws IOException, InterruptedException {
    List<ClientProcess> clients = new ArrayList<>();
    try (Scene scene = Scene.start(backend, failoverRow, failoverSettings.distance())) {
      try {
        for (Contestant contestant : contestants) {
          clients.add(ClientProcess.start(contestant, scene.endpoints(), scene.ca()));
        }
        for (ClientProcess clientProcess : clients) {
          clientProcess.awaitReady();
        }
        return run(scene, clients);
      } finally {
        clients.forEach(ClientProcess::close);
      }
    }
  }

  private Map<String, Figures> run(Scene scene, List<ClientProcess> clients)
      throws IOException, InterruptedException {
    Map<EtcdMember, Long> victims = cast(scene, clients);
    for (ClientProcess clientProcess : clients) {
      clientProcess.begin(failoverSettings);
    }
    Thread.sleep(failoverSettings.warmUp().toMillis());
    long from = System.nanoTime();
    Thread.sleep(failoverSettings.before().toMillis());
    if (failoverRow.victim() != FaultedMember.EACH
        && !usedByAll(clients).containsAll(victims.values())) {
      throw new IllegalStateException("a client has left the victim before the fault");
    }
    FaultWindow faultWindow =
        failoverRow
            .fault()
            .inflict(
                victims,
                failoverRow.victim() == FaultedMember.EACH
                    ? Duration.ZERO
                    : failoverSettings.fault());
    Thread.sleep(failoverSettings.after().toMillis());
    long until = System.nanoTime();
    clients.forEach(ClientProcess::stop);
    return figures(scene, clients, faultWindow, from, until);
  }

  /**
   * Chooses the members to fault, and moves the leadership if necessary. This happens before the
   * writers start, because etcd loses writes in flight when the leadership moves, and responds to
   * them only seconds later.
   */
  private Map<EtcdMember, Long> cast(Scene scene, List<ClientProcess> clients)
      throws IOException, InterruptedException {
    for (ClientProcess clientProcess : clients) {
      clientProcess.beginReading(failoverSettings);
    }
    for (ClientProcess client : clients) {
      client.awaitAnswer();
    }
    Thread.sleep(SPREADING.toMillis());
    Map<EtcdMember, Long> victims = scene.victims(failoverRow.victim(), usedByAll(clients));
    for (ClientProcess client : clients) {
      client.stop();
      var unused = client.calls();
    }
    return victims;
  }

  /**
   * Returns the members that have responded to every client since the last call of this method. A
   * client that uses only one member does not notice a fault of another, so the fault must hit one
   * of these.
   */
  private static Set<Long> usedByAll(List<ClientProcess> clients) throws IOException {
    Set<Long> common = new TreeSet<>(clients.get(0).answering());
    for (ClientProcess clientProcess : clients.subList(1, clients.size())) {
      common.retainAll(clientProcess.answering());
    }
    return common;
  }

  private Map<String, Figures> figures(
      Scene scene, List<ClientProcess> clients, FaultWindow faultWindow, long from, long until)
      throws IOException {
    scene.removeDistance();
    DuplicateWriteCheck duplicateWriteCheck = new DuplicateWriteCheck(scene.kv());
    Map<String, Figures> figures = new LinkedHashMap<>();
    for (ClientProcess clientProcess : clients) {
      List<TimedCall> timedCalls = clientProcess.calls();
      int twice =
          duplicateWriteCheck.appliedTwice(
              clientProcess.prefix(), failoverSettings.writers(), timedCalls);
      Figures own = Figures.of(timedCalls, faultWindow, from, until, twice);
      news.accept("  " + clientProcess.name() + ": " + own);
      if (own.failedReads() + own.failedWrites() > 0) {
        news.accept("    the last failures are " + clientProcess.lastFailures());
      }
      figures.put(clientProcess.name(), own);
    }
    return figures;
  }
}
