package dev.rondo.etcd.benchmarks.companion;

import dev.rondo.etcd.testing.Ports;
import dev.rondo.etcd.testing.TemporaryFolder;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The processes of one cluster: the companion program, or an etcd for each member. Needs Linux. */
final class ServerProcesses implements AutoCloseable {
  private static final Path PROGRAM =
      Path.of("companion-program", "target", "rondo-companion-server");

  /** How a cluster is started. */
  enum ServerKind {
    JAR,
    LAUNCHER,
    ETCD
  }

  /** How a cluster keeps its data. Etcd has a directory in any case. */
  enum Durability {
    MEMORY,
    NO_FSYNC,
    FSYNC
  }

  private final TemporaryFolder folder = TemporaryFolder.create("benchmark");
  private final List<Process> processes = new ArrayList<>();
  private final List<Integer> ports = new ArrayList<>(); // each member's for clients and for peers
  private final int members;

  private ServerProcesses(int members) {
    this.members = members;
    while (ports.size() < 2 * members) { // consecutive ones, as the program uses them
      int port = Ports.take();
      if (!ports.contains(port - 1)) {
        ports.clear();
      }
      ports.add(port);
    }
  }

  /** Starts a cluster, and returns when all its members listen. */
  static ServerProcesses start(ServerKind kind, int members, Durability durability)
      throws IOException, InterruptedException {
    ServerProcesses servers = new ServerProcesses(members);
    try {
      for (int i = 0; i < (kind == ServerKind.ETCD ? members : 1); i++) {
        servers.processes.add(
            new ProcessBuilder(servers.command(kind, i, durability))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start());
      }
      for (String endpoint : servers.endpoints()) {
        servers.awaitListening(URI.create(endpoint));
      }
      return servers;
    } catch (IOException | InterruptedException e) {
      servers.close();
      throw e;
    }
  }

  private List<String> command(ServerKind kind, int member, Durability durability) {
    List<String> command =
        new ArrayList<>(
            switch (kind) {
              case JAR -> List.of("java", "-jar", PROGRAM + ".jar", "--members=" + members);
              case LAUNCHER -> List.of(PROGRAM.toString(), "--members=" + members);
              case ETCD -> etcd(member);
            });
    command.add("--listen-client-urls=" + url(2 * member));
    if (kind == ServerKind.ETCD || durability != Durability.MEMORY) {
      command.add("--data-dir=" + folder.path().resolve("m" + member));
      command.add("--unsafe-no-fsync=" + (durability != Durability.FSYNC));
    }
    return command;
  }

  private List<String> etcd(int member) {
    List<String> peers =
        IntStream.range(0, members).mapToObj(i -> "m" + i + "=" + url(2 * i + 1)).toList();
    return List.of(
        System.getProperty("etcd.bin", "etcd"),
        "--name=m" + member,
        "--advertise-client-urls=" + url(2 * member),
        "--listen-peer-urls=" + url(2 * member + 1),
        "--initial-advertise-peer-urls=" + url(2 * member + 1),
        "--initial-cluster=" + String.join(",", peers));
  }

  private String url(int number) {
    return "http://127.0.0.1:" + ports.get(number);
  }

  private void awaitListening(URI url) throws IOException, InterruptedException {
    while (processes.stream().allMatch(Process::isAlive)) {
      try {
        new Socket(url.getHost(), url.getPort()).close();
        return;
      } catch (ConnectException e) {
        Thread.sleep(10);
      }
    }
    throw new IOException("a server has ended before it listened: " + processes);
  }

  List<String> endpoints() {
    return IntStream.range(0, members).mapToObj(i -> url(2 * i)).toList();
  }

  long cpuNanos() {
    return processes.stream()
        .mapToLong(process -> process.info().totalCpuDuration().orElseThrow().toNanos())
        .sum();
  }

  double residentMebibytes() throws IOException {
    long kibibytes = 0;
    for (Process process : processes) {
      for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
        if (line.startsWith("VmRSS:")) {
          kibibytes += Long.parseLong(line.replaceAll("\\D", ""));
        }
      }
    }
    return kibibytes / 1024.0;
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
    ports.forEach(Ports::release);
    folder.close();
  }
}
