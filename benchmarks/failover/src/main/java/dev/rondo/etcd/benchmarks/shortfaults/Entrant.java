package dev.rondo.etcd.benchmarks.shortfaults;

import dev.rondo.etcd.benchmarks.faults.ClientAccess;
import dev.rondo.etcd.benchmarks.setup.ClientProcess;
import dev.rondo.etcd.benchmarks.setup.RemoteGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One library while it goes through a {@link ShortFault}: its clients and its figures. */
final class Entrant {
  /** The size of all values. */
  static final int VALUE_BYTES = 100;

  private final ClientProcess process;
  private final FigureColumn figures;
  private final List<RemoteGroup> groups = new ArrayList<>();

  Entrant(ClientProcess process, FigureColumn figures) {
    this.process = process;
    this.figures = figures;
  }

  /** Opens a group of clients, and lets each client read once. */
  RemoteGroup open(int clients, List<String> endpoints) throws IOException {
    var access = new ClientAccess(endpoints, Optional.empty(), Optional.empty(), Optional.empty());
    RemoteGroup group = process.open(clients, VALUE_BYTES, access);
    groups.add(group);
    var unused = group.connect();
    return group;
  }

  /** Returns the first group, which is the only one in most scenarios. */
  RemoteGroup group() {
    return groups.get(0);
  }

  List<RemoteGroup> groups() {
    return List.copyOf(groups);
  }

  long pid() {
    return process.pid();
  }

  FigureColumn figures() {
    return figures;
  }

  void showFailures() throws IOException {
    for (String failure : group().lastFailures()) {
      System.err.println("  " + process.name() + ", " + failure);
    }
  }

  void closeClients() throws IOException {
    for (RemoteGroup group : groups) {
      group.close();
    }
  }
}
