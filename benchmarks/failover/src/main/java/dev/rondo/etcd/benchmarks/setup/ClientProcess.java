package dev.rondo.etcd.benchmarks.setup;

import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.faults.ClientAccess;
import dev.rondo.etcd.testing.Command;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The process in which a {@code GroupWorker} runs the clients of one contestant. Not thread-safe.
 */
public final class ClientProcess implements AutoCloseable {
  /** The same for all JVMs. The optimizing compiler would take the processors for minutes. */
  private static final List<String> FLAGS =
      List.of("-Xms512m", "-Xmx512m", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1");

  private final Child child;
  private int groups;

  private ClientProcess(Child child) {
    this.child = child;
  }

  /**
   * Starts the process, and waits until it accepts commands.
   *
   * @throws IllegalStateException if its clock has another origin than the clock of this JVM
   */
  public static ClientProcess start(Contestant contestant) throws IOException {
    ClientProcess process = new ClientProcess(Child.start(contestant, FLAGS));
    var unused = process.child.answer();
    long before = System.nanoTime();
    long there = Long.parseLong(process.request("clock").get(0));
    if (there < before || there > System.nanoTime()) {
      process.close();
      throw new IllegalStateException(
          "the processes of this machine have no monotonic clock in common");
    }
    return process;
  }

  /** Returns the name of the contestant in a table. */
  public String name() {
    return child.contestant().name();
  }

  public long pid() {
    return child.process().pid();
  }

  /** Returns new clients that have made no call yet. */
  public RemoteGroup open(int clients, int valueBytes, ClientAccess access) throws IOException {
    RemoteGroup group = new RemoteGroup(this, name().replace(' ', '-') + "-" + groups++);
    var unused = request("open %s %s %s %s".formatted(group.name(), clients, valueBytes, access));
    return group;
  }

  /** Sends a command, and returns the lines of the response. */
  List<String> request(String command) throws IOException {
    int count = Integer.parseInt(child.ask(command));
    List<String> lines = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      lines.add(child.answer());
    }
    return lines;
  }

  /** Freezes the process for {@code time}, as a long garbage collection does. */
  public void pause(Duration time) throws InterruptedException {
    Command.signal(child.process(), "STOP");
    try {
      Thread.sleep(time.toMillis());
    } finally {
      Command.signal(child.process(), "CONT");
    }
  }

  @Override
  public void close() {
    child.close();
  }
}
