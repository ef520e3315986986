package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.testing.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs one client in its own JVM, and sends it the commands of {@code FaultWorker} or {@code
 * GroupWorker}.
 */
public final class ClientProcess implements AutoCloseable {
  /** The JVM flags, which are the same for all clients. */
  private static final List<String> FLAGS = List.of("-Xms256m", "-Xmx256m", "-XX:+UseG1GC");

  /** For many idle clients. The optimising compiler would take the processors for minutes. */
  private static final List<String> GROUP_FLAGS =
      List.of("-Xms512m", "-Xmx512m", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1");

  private static final Duration PATIENCE = Duration.ofSeconds(15);
  private static final Duration INTERVAL = Duration.ofMillis(10);

  private final Child child;

  private ClientProcess(Child child) {
    this.child = child;
  }

  /** Starts the process. It accepts commands only after {@link #awaitReady}. */
  public static ClientProcess start(Contestant contestant, List<String> members, Optional<Path> ca)
      throws IOException {
    String endpoints = String.join(",", members);
    String[] arguments =
        ca.map(file -> new String[] {endpoints, file.toString()})
            .orElseGet(() -> new String[] {endpoints});
    return new ClientProcess(Child.start(contestant, FLAGS, arguments));
  }

  /** Starts a {@code GroupWorker}, which is told its endpoints later. */
  public static ClientProcess startForGroups(Contestant contestant) throws IOException {
    return new ClientProcess(Child.start(contestant, GROUP_FLAGS));
  }

  /** Sends a command whose response is a number of lines and these lines, and returns the lines. */
  public List<String> request(String command) throws IOException {
    int count = Integer.parseInt(child.ask(command));
    List<String> lines = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      lines.add(child.answer());
    }
    return lines;
  }

  /** Returns the name of the client in a table. */
  public String name() {
    return child.contestant().name();
  }

  /**
   * Waits until the process accepts commands.
   *
   * @throws IllegalStateException if its clock has another origin than the clock of this JVM
   */
  public void awaitReady() throws IOException {
    var unused = child.answer();
    long before = System.nanoTime();
    long there = Long.parseLong(child.ask("clock"));
    if (there < before || there > System.nanoTime()) {
      throw new IllegalStateException(
          "the processes of this machine have no monotonic clock in common");
    }
  }

  /** Starts the readers and writers. They call until {@link #stop}. */
  void begin(FailoverSettings failoverSettings) throws IOException {
    begin(failoverSettings.readers(), failoverSettings.writers(), failoverSettings.pause());
  }

  /** Starts one reader, which calls until {@link #stop}. */
  void beginReading(FailoverSettings failoverSettings) throws IOException {
    begin(1, 0, failoverSettings.pause());
  }

  /** Lets later callers use a client with these endpoints, which the process opens only once. */
  public void use(List<String> endpoints) throws IOException {
    var unused = child.ask("use " + String.join(",", endpoints));
  }

  /**
   * Starts readers that make no pauses. They call until {@link #stop}.
   *
   * @param consistency {@code linearizable} or {@code serializable}
   */
  public void beginReadingWithoutPause(int readers, String consistency) throws IOException {
    var unused = child.ask("start %s %d 0 0 %s".formatted(prefix(), readers, consistency));
  }

  /** Starts callers that wait for {@code pause} after each call. */
  public void begin(int readers, int writers, Duration pause) throws IOException {
    var unused =
        child.ask("start %s %d %d %d".formatted(prefix(), readers, writers, pause.toMillis()));
  }

  /**
   * Returns the prefix of the keys of its writers. A slash and the number of the writer follow it.
   */
  public String prefix() {
    return name().replace(' ', '-');
  }

  /**
   * Waits until a member has responded to the client.
   *
   * @throws IllegalStateException if that takes too long
   */
  public void awaitAnswer() throws IOException, InterruptedException {
    long latest = System.nanoTime() + PATIENCE.toNanos();
    while (answering().isEmpty()) {
      if (System.nanoTime() > latest) {
        throw new IllegalStateException(
            "%s has no answer after %d s: %s"
                .formatted(name(), PATIENCE.toSeconds(), lastFailures()));
      }
      Thread.sleep(INTERVAL.toMillis());
    }
  }

  /** Returns the members that have responded since the last call of this method. */
  public Set<Long> answering() throws IOException {
    return Stream.of(child.ask("answering").split(" ", -1))
        .filter(id -> !id.isEmpty())
        .map(Long::valueOf)
        .collect(Collectors.toSet());
  }

  /** Opens one more client that watches {@code key}. Later callers use it. */
  public void watch(List<String> endpoints, String key) throws IOException {
    var unused = child.ask("watch %s %s".formatted(String.join(",", endpoints), key));
  }

  /**
   * Returns the events of those clients so far: the number of the client, the time and the value.
   */
  public List<String> heard() throws IOException {
    return request("heard");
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

  /** Stops the callers. */
  public void stop() {
    child.tell("stop");
  }

  /** Returns all calls of the client, after those in flight have ended. */
  public List<TimedCall> calls() throws IOException {
    int count = Integer.parseInt(child.answer());
    List<TimedCall> timedCalls = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      timedCalls.add(TimedCall.parse(child.answer()));
    }
    return timedCalls;
  }

  /** Returns the last failure of a read and the last failure of a write. */
  String lastFailures() throws IOException {
    return child.ask("failures");
  }

  @Override
  public void close() {
    child.close();
  }
}
