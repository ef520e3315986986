package dev.rondo.etcd.benchmarks.front;

import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.failover.ClientProcess;
import dev.rondo.etcd.benchmarks.faults.ClientAccess;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * The clients of one contestant behind one front. Sends them the commands of {@code GroupWorker}.
 */
record RemoteGroup(ClientProcess process, FrontKind front, String name) {
  /** Creates a group without clients. {@code label} tells it from others behind such a front. */
  static RemoteGroup create(
      ClientProcess process, FrontKind front, String label, ClientAccess access)
      throws IOException {
    RemoteGroup group =
        new RemoteGroup(process, front, String.join("-", process.prefix(), front.name(), label));
    group.send("group", access);
    return group;
  }

  void work(int clientsPerRole) throws IOException {
    send("work", clientsPerRole);
  }

  void idle(int clients) throws IOException {
    send("idle", clients);
  }

  void open(int clients) throws IOException {
    send("open", clients);
  }

  void keep(Duration ttl) throws IOException {
    send("keep", ttl);
  }

  void holdAndWatch(Duration ttl) throws IOException {
    send("hold-and-watch", ttl);
  }

  void readEvery(Duration interval) throws IOException {
    send("read", interval);
  }

  void writeEvery(Duration interval) throws IOException {
    send("write", interval);
  }

  /** Opens a client that reads once, if the contestant is Rondo. */
  void addNewcomer() throws IOException {
    if (isRondo()) {
      var unused = request("newcomer");
    }
  }

  List<TimedCall> firstReads() throws IOException {
    return isRondo() ? request("first-reads").stream().map(TimedCall::parse).toList() : List.of();
  }

  boolean isRondo() {
    return process.name().startsWith(Contestant.RONDO);
  }

  List<String> heard() throws IOException {
    return request("heard");
  }

  /** Stops the callers, and returns all their calls. */
  List<TimedCall> stop() throws IOException {
    return request("stop").stream().map(TimedCall::parse).toList();
  }

  List<String> lastFailures() throws IOException {
    return request("failures");
  }

  void close() throws IOException {
    var unused = request("close");
  }

  private void send(String command, Object argument) throws IOException {
    var unused = process.request(command + " " + name + " " + argument);
  }

  private List<String> request(String command) throws IOException {
    return process.request(command + " " + name);
  }
}
