package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.testing.fault.Fault.CUT_OFF;
import static dev.rondo.etcd.testing.fault.Fault.FROZEN;
import static dev.rondo.etcd.testing.fault.Fault.KILLED;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.fault.Fault;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;

/** Runs an election among five processes while each leader in turn fails. */
@WithFaultRig
@FullRun.Scenarios
@Timeout(300)
@Measured
class ElectionUnderFaultsTest {
  private static final int CANDIDATES = 5;

  /** Here, the processes of the candidates have them. */
  private static final List<Fault> FAULTS = List.of(KILLED, FROZEN, CUT_OFF);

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
              .start();
    }

    /** Runs {@code action} while this process has a fault. */
    void during(Fault fault, Runnable action) throws IOException {
      if (fault == KILLED) {
        process.destroyForcibly();
        action.run();
        start();
      } else if (fault == FROZEN) {
        Command.signal(process, "STOP");
        action.run();
        Command.signal(process, "CONT");
      } else {
        proxies.forEach(TcpProxy::blackhole);
        action.run();
        proxies.forEach(TcpProxy::heal);
      }
    }

    @Override
    public void close() {
      process.destroyForcibly();
      proxies.forEach(TcpProxy::close);
    }
  }

  @Parameter @AutoClose FaultRig rig;

  @Test
  void oneLeaderWorksInEachTerm() throws IOException {
    EtcdCluster cluster = rig.start();
    List<Candidate> candidates = new ArrayList<>();
    rig.afterTest(() -> candidates.forEach(Candidate::close));
    KvClient kv = rig.connect().kv();
    Revision start = kv.put(CandidateProgram.WORK, "0 nobody").header().revision();
    for (int i = 0; i < CANDIDATES; i++) {
      candidates.add(new Candidate("c" + i, cluster));
    }
    KeyRange queue = KeyRange.prefix(CandidateProgram.ELECTION);
    JavaProgram.awaitStart()
        .untilAsserted(() -> assertThat(kv.get(queue).kvs()).hasSize(CANDIDATES));

    for (Fault fault : FAULTS) {
      String name = awaitWorkOfAnotherThan("nobody", kv);
      Candidate leader =
          candidates.stream().filter(one -> one.name.equals(name)).findFirst().orElseThrow();
      Figure figure =
          rig.figure("the leading process " + fault, CandidateProgram.TTL.plusSeconds(2));
      leader.during(fault, () -> figure.check(() -> awaitWorkOfAnotherThan(name, kv)));
    }

    assertOneLeaderInEachTerm(kv, start);
  }

  private static String awaitWorkOfAnotherThan(String name, KvClient kv) {
    return await()
        .atMost(ofSeconds(60))
        .until(
            () -> kv.get(CandidateProgram.WORK).orElseThrow().value().utf8().split(" ", -1)[1],
            found -> !found.equals(name) && !found.equals("nobody"));
  }

  private static void assertOneLeaderInEachTerm(KvClient kv, Revision start) {
    Revision last = kv.get(CandidateProgram.WORK).orElseThrow().modRevision();
    Map<Long, String> leaders = new HashMap<>();
    long term = 0;
    for (WatchEvent event :
        RecordedEvents.replay(kv, KeyRange.key(CandidateProgram.WORK), start, last)) {
      String[] work = ((WatchEvent.Put) event).kv().value().utf8().split(" ", -1);
      long now = Long.parseLong(work[0]);
      assertThat(now).isGreaterThanOrEqualTo(term);
      assertThat(leaders.computeIfAbsent(now, found -> work[1])).isEqualTo(work[1]);
      term = now;
    }
    assertThat(leaders).hasSizeGreaterThan(FAULTS.size());
  }
}
