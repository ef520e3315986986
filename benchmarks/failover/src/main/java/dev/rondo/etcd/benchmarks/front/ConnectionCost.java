package dev.rondo.etcd.benchmarks.front;

import dev.rondo.etcd.benchmarks.failover.ClientProcess;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Counts the connections that idle clients open to healthy clusters of three members and of one.
 */
final class ConnectionCost {
  private final FrontSettings settings;
  private final List<CountedGroup> groups = new ArrayList<>();

  private record CountedGroup(String row, RemoteGroup clients, ConnectionCounter counter) {}

  private ConnectionCost(FrontSettings settings) {
    this.settings = settings;
  }

  /** Returns the table in Markdown. */
  static String measure(FrontSettings settings, List<ClientProcess> processes)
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
    return FrontedCluster.start(
        EtcdBackend.any().cluster().members(members), Optional.empty(), settings.fronts());
  }

  private void openClients(FrontedCluster fronted, List<ClientProcess> processes)
      throws IOException {
    int members = fronted.cluster().members().size();
    for (ClientProcess process : processes) {
      for (FrontKind front : settings.fronts()) {
        ConnectionCounter counter = new ConnectionCounter(fronted, front);
        RemoteGroup clients = RemoteGroup.create(process, front, "of-" + members, counter.access());
        groups.add(
            new CountedGroup(process.name() + ", a cluster of " + members, clients, counter));
        clients.idle(settings.clientsPerRole());
      }
    }
  }

  private String count() throws InterruptedException {
    Thread.sleep(settings.start().toMillis());
    List<Long> atStart = groups.stream().map(group -> group.counter().opened()).toList();
    Thread.sleep(settings.idle().toMillis());
    FrontTable table = new FrontTable("client", settings.fronts());
    for (int i = 0; i < groups.size(); i++) {
      CountedGroup group = groups.get(i);
      long whileIdle = group.counter().opened() - atStart.get(i);
      for (long connections : List.of(atStart.get(i), whileIdle, group.counter().open())) {
        table.add(
            group.row(),
            group.clients().front(),
            String.format(Locale.ROOT, "%.1f", (double) connections / settings.clientsPerRole()));
      }
    }
    return table.under(
        "Connections of a client: opened at its start / opened in %d idle seconds / open at the end"
            .formatted(settings.idle().toSeconds()));
  }
}
