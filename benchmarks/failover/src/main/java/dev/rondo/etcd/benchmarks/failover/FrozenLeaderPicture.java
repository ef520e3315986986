package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Freezes the leader of three etcd processes while clients call, and draws their calls. */
public final class FrozenLeaderPicture {
  private static final String USAGE = "This benchmark has no options.\n";

  private static final int CALLERS = 2; // readers, and as many writers
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration WARM_UP = Duration.ofSeconds(8);
  private static final Duration FROZEN = Duration.ofSeconds(8);

  private FrozenLeaderPicture() {}

  /** Runs the benchmark. See {@link BenchmarkLauncher#launch} for the arguments. */
  public static void main(String[] arguments) throws Exception {
    BenchmarkLauncher.launch(arguments, USAGE, FrozenLeaderPicture::draw);
  }

  private static void draw(Path folder, List<String> options)
      throws IOException, InterruptedException {
    new OptionParser(USAGE).parse(options);
    List<ClientProcess> clients = new ArrayList<>();
    try (EtcdCluster cluster = EtcdBackend.any().cluster().members(3).start()) {
      for (Contestant contestant : contestants(folder)) {
        ClientProcess client =
            ClientProcess.start(contestant, cluster.endpoints(), Optional.empty());
        clients.add(client);
        client.awaitReady();
        client.begin(CALLERS, CALLERS, PAUSE);
        client.awaitAnswer();
      }
      Files.writeString(
          folder.resolve("../docs/frozen-leader.svg"),
          freeze(cluster.awaitLeader(), clients).toSvg());
    } finally {
      clients.forEach(ClientProcess::close);
    }
  }

  private static List<Contestant> contestants(Path folder) throws IOException {
    return Contestant.withGo(
        folder,
        "faults",
        Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", "rondo.RondoUnderFaults"),
        Contestant.built(folder, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdUnderFaults"));
  }

  private static CallChart freeze(EtcdMember leader, List<ClientProcess> clients)
      throws IOException, InterruptedException {
    Thread.sleep(WARM_UP.toMillis());
    leader.pause();
    long frozen = System.nanoTime();
    Thread.sleep(FROZEN.toMillis());
    CallChart chart = new CallChart(frozen, System.nanoTime());
    leader.resume();
    Thread.sleep(CallChart.MARGIN.toMillis());
    clients.forEach(ClientProcess::stop);
    for (ClientProcess client : clients) {
      chart.addLane(client.name(), client.calls());
    }
    return chart;
  }
}
