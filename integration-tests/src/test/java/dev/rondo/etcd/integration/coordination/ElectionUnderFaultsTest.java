package dev.rondo.etcd.integration.coordination;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs an election among five processes while each leader in turn fails. */
@FullRun.Scenarios
@Timeout(300)
@Measured
class ElectionUnderFaultsTest {
  private static final int CANDIDATES = 5;

  private enum Fault {
    KILL,
    FREEZE,
    CUT
  }

  /** A process that stands for election, and its own way to each member. */
  private static final class Candidate implements AutoCloseable {
    private final String name;
    private final List<TcpProxy> proxies = new ArrayList<>();
    private Process process;

    Candidate(String name, EtcdCluster cluster) throws IOException {
      this.name = name;
      for (String endpoint : cluster.endpoints()) {
        proxies.add(TcpProxy.to("127.0.0.1", URI.create(endpoint).getPort()));
      }
      start();
    }

    void start() throws IOException {
      List<String> endpoints =
          proxies.stream().map(proxy -> "http://" + proxy.authority()).toList();
      process =
          JavaProgram.prepare(CandidateProgram.class, List.of(name, String.join(",", endpoints)))
              .inheritIO()
              .start();
    }

    void begin(Fault fault) {
      switch (fault) {
        case KILL -> process.destroyForcibly();
        case FREEZE -> signal("STOP");
        case CUT -> proxies.forEach(TcpProxy::blackhole);
      }
    }

    void end(Fault fault) throws IOException {
      switch (fault) {
        case KILL -> start();
        case FREEZE -> signal("CONT");
        case CUT -> proxies.forEach(TcpProxy::heal);
      }
    }

    private void signal(String name) {
      Command.signal(process, name);
    }

    @Override
    public void close() {
      process.destroyForcibly();
      proxies.forEach(TcpProxy::close);
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
  void oneLeaderWorksInEachTerm(EtcdBackend backend) throws IOException {
    List<Candidate> candidates = new ArrayList<>();
    try (var cluster = backend.cluster().members(3).start();
        var etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      KvClient kv = etcd.kv();
      Revision start = kv.put(CandidateProgram.WORK, "0 nobody").header().revision();
      for (int i = 0; i < CANDIDATES; i++) {
        candidates.add(new Candidate("c" + i, cluster));
      }
      JavaProgram.awaitStart()
          .until(() -> kv.get(KeyRange.prefix(CandidateProgram.ELECTION)).count() == CANDIDATES);

      for (Fault fault : Fault.values()) {
        String name = awaitWorkOfAnotherThan("nobody", kv);
        Candidate leader =
            candidates.stream().filter(one -> one.name.equals(name)).findFirst().orElseThrow();
        long begin = System.nanoTime();
        leader.begin(fault);
        awaitWorkOfAnotherThan(name, kv);
        new Figure(backend + ", leader gone by " + fault, CandidateProgram.TTL.plusSeconds(2))
            .check(Duration.ofNanos(System.nanoTime() - begin));
        leader.end(fault);
      }

      assertOneLeaderInEachTerm(kv, start);
    } finally {
      candidates.forEach(Candidate::close);
    }
  }

  private static String awaitWorkOfAnotherThan(String name, KvClient kv) {
    return await()
        .atMost(ofSeconds(60))
        .until(
            () -> kv.get(CandidateProgram.WORK).orElseThrow().value().utf8().split(" ", -1)[1],
            found -> !found.equals(name) && !found.equals("nobody"));
  }

  private static void assertOneLeaderInEachTerm(KvClient kv, Revision start) {
    long last = kv.get(CandidateProgram.WORK).orElseThrow().modRevision().value();
    Map<Long, String> leaders = new HashMap<>();
    long term = 0;
    try (var changes =
        kv.watchIterator(
            KeyRange.key(CandidateProgram.WORK), options -> options.startRevision(start))) {
      while (true) {
        for (WatchEvent event : changes.next().events()) {
          String[] work = ((WatchEvent.Put) event).kv().value().utf8().split(" ", -1);
          long now = Long.parseLong(work[0]);
          assertThat(now).isGreaterThanOrEqualTo(term);
          assertThat(leaders.computeIfAbsent(now, found -> work[1])).isEqualTo(work[1]);
          term = now;
          if (event.revision().value() >= last) {
            assertThat(leaders).hasSizeGreaterThan(Fault.values().length);
            return;
          }
        }
      }
    }
  }
}
