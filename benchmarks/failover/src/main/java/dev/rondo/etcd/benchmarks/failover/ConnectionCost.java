package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.setup.ClientProcess;
import dev.rondo.etcd.benchmarks.setup.FrontKind;
import dev.rondo.etcd.benchmarks.setup.FrontedCluster;
import dev.rondo.etcd.benchmarks.setup.RemoteGroup;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Counts the connections that idle clients open to healthy clusters of three members and of one.
 */
final class ConnectionCost {
  private final FaultSettings settings;
  private final List<CountedGroup> groups = new ArrayList<>();

  private record CountedGroup(String row, RemoteGroup clients, ConnectionCounter counter) {}

  private ConnectionCost(FaultSettings settings) {
    this.settings = settings;
  }

  /** Returns the table in Markdown. */
  static String measure(FaultSettings settings, List<ClientProcess> processes)
      throws IOException, InterruptedException {
    ConnectionCost cost = new ConnectionCost(settings);
    try (FrontedCluster three = cost.startCluster(3);
        FrontedCluster one = cost.startCluster(1)) {
      cost.openClients(three, processes);
      cost.openClients(one, processes);
      String table = cost.count();
      for (CountedGroup group : cost.groups) {
        group.clients().close();
      }
      return table;
    } finally {
      cost.groups.forEach(group -> group.counter().close());
    }
  }

  private FrontedCluster startCluster(int members) {
    return FrontedCluster.start(EtcdBackend.any().cluster().members(members), settings.fronts);
  }

  private void openClients(FrontedCluster fronted, List<ClientProcess> processes)
      throws IOException {
    int members = fronted.cluster().members().size();
    for (ClientProcess process : processes) {
      for (FrontKind front : settings.fronts) {
        ConnectionCounter counter = new ConnectionCounter(fronted, front);
        RemoteGroup clients =
            process.open(settings.watchers, /* valueBytes= */ 0, counter.access());
        groups.add(
            new CountedGroup(process.name() + ", a cluster of " + members, clients, counter));
        var unused = clients.connect();
        clients.watch();
      }
    }
  }

  private String count() throws InterruptedException {
    Thread.sleep(settings.start.toMillis());
    List<Long> atStart = groups.stream().map(group -> group.counter().opened()).toList();
    Thread.sleep(settings.idle.toMillis());
    Map<String, List<String>> rows = new LinkedHashMap<>();
    double clients = settings.watchers;
    for (int i = 0; i < groups.size(); i++) {
      ConnectionCounter counter = groups.get(i).counter();
      rows.computeIfAbsent(groups.get(i).row(), any -> new ArrayList<>())
          .add(
              String.format(
                  Locale.ROOT,
                  "%.1f / %.1f / %.1f",
                  atStart.get(i) / clients,
                  (counter.opened() - atStart.get(i)) / clients,
                  counter.open() / clients));
    }
    var table = new MarkdownTable(List.of("client"), settings.fronts);
    rows.forEach((row, cells) -> table.row(List.of(row), cells));
    return table.under(
        "Connections of a client: opened at its start / opened in %d idle seconds / open at the end"
            .formatted(settings.idle.toSeconds()));
  }
}
