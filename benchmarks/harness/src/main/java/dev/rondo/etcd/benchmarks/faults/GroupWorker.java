package dev.rondo.etcd.benchmarks.faults;

import dev.rondo.etcd.benchmarks.Worker;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * Runs many clients in one process, in groups. Each command returns a number of lines, followed by
 * these lines. Times are in milliseconds, intervals in nanoseconds.
 *
 * <ul>
 *   <li>{@code clock}: returns its {@link System#nanoTime};
 *   <li>{@code open NAME CLIENTS VALUE-BYTES ACCESS}: creates a group for a {@link ClientAccess};
 *   <li>{@code connect NAME}: lets each client read once, and returns the members that responded;
 *   <li>{@code keep NAME TTL}, {@code hold NAME TTL}, {@code watch NAME}: gives each client one
 *       more lease, a lock or a watch;
 *   <li>{@code call NAME OPERATION THREADS INTERVAL}: starts calls at a {@link CallPace};
 *   <li>{@code newcomer NAME}: opens a client that reads once, in the background;
 *   <li>{@code heard NAME}: returns the client, the time and the value of each event;
 *   <li>{@code halt NAME}: starts no more calls;
 *   <li>{@code stop NAME}: also waits for the calls in flight, and returns each as a {@link
 *       TimedCall};
 *   <li>{@code failures NAME}: returns the last failure of each operation;
 *   <li>{@code close NAME}: closes the clients.
 * </ul>
 */
public final class GroupWorker {
  private final FaultTarget.FaultTargetFactory factory;
  private final Map<String, ClientGroup> groups = new HashMap<>();

  private GroupWorker(FaultTarget.FaultTargetFactory factory) {
    this.factory = factory;
  }

  /** Serves until standard input ends. The clients log nothing: each fault would fill screens. */
  public static void serve(FaultTarget.FaultTargetFactory factory) {
    Logger.getLogger("").setLevel(Level.OFF);
    System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "off");
    GroupWorker worker = new GroupWorker(factory);
    Worker.serve(() -> command -> counted(worker.answer(command.split(" ", 5))));
  }

  private static List<String> counted(List<?> items) {
    return Stream.concat(Stream.of(items.size()), items.stream()).map(String::valueOf).toList();
  }

  private List<?> answer(String[] words) throws Exception {
    return switch (words[0]) {
      case "clock" -> List.of(System.nanoTime());
      case "connect" -> group(words).connect();
      case "heard" -> group(words).heard();
      case "stop" -> group(words).callers().stop();
      case "failures" -> group(words).callers().lastFailures();
      default -> {
        execute(words);
        yield List.of();
      }
    };
  }

  private void execute(String[] words) throws Exception {
    switch (words[0]) {
      case "open" -> {
        groups.put(
            words[1],
            new ClientGroup(
                words[1], Integer.parseInt(words[3]), ClientAccess.parse(words[4]), factory));
        group(words).open(Integer.parseInt(words[2]));
      }
      case "keep" -> group(words).keep(Duration.ofMillis(Long.parseLong(words[2])));
      case "hold" -> group(words).hold(Duration.ofMillis(Long.parseLong(words[2])));
      case "watch" -> group(words).watch();
      case "call" ->
          group(words)
              .call(
                  CalledOperation.valueOf(words[2]),
                  new CallPace(
                      Integer.parseInt(words[3]), Duration.ofNanos(Long.parseLong(words[4]))));
      case "halt" -> group(words).callers().halt();
      case "newcomer" -> group(words).addNewcomer();
      case "close" -> Objects.requireNonNull(groups.remove(words[1]), words[1]).close();
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    }
  }

  private ClientGroup group(String[] words) {
    return Objects.requireNonNull(groups.get(words[1]), words[1]);
  }
}
