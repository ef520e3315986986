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

/**
 * Runs many clients in one process, in groups with the same endpoints. {@code clock} returns its
 * {@link System#nanoTime}. All other commands return a number of lines, followed by these lines:
 *
 * <ul>
 *   <li>{@code group NAME ACCESS}: creates a group without clients, for a {@link ClientAccess};
 *   <li>{@code work NAME COUNT}: opens that many clients for each role;
 *   <li>{@code idle NAME COUNT}: opens clients that read once, and then only watch;
 *   <li>{@code open NAME COUNT}: opens clients that make no call yet;
 *   <li>{@code keep NAME TTL}: gives each client one more lease;
 *   <li>{@code hold-and-watch NAME TTL}: gives each client a lock and a watch;
 *   <li>{@code read NAME INTERVAL}, {@code write NAME INTERVAL}: starts calls at a fixed rate;
 *   <li>{@code newcomer NAME}: opens a client that reads once, in the background;
 *   <li>{@code first-reads NAME}: returns the reads of the newcomers;
 *   <li>{@code heard NAME}: returns the client, the time and the value of each event;
 *   <li>{@code stop NAME}: stops the callers, and returns all their calls;
 *   <li>{@code failures NAME}: returns the last failures of each client that calls;
 *   <li>{@code close NAME}: closes the clients.
 * </ul>
 */
public final class GroupWorker implements Worker.Service {
  private final GroupClient.GroupClientFactory factory;
  private final Map<String, ClientGroup> groups = new HashMap<>();

  private GroupWorker(GroupClient.GroupClientFactory factory) {
    this.factory = factory;
  }

  /** Serves until standard input ends. The clients log nothing: each fault would fill screens. */
  public static void serve(GroupClient.GroupClientFactory factory) {
    Logger.getLogger("").setLevel(Level.OFF);
    System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "off");
    Worker.serve(() -> new GroupWorker(factory));
  }

  @Override
  public List<String> answer(String command) throws Exception {
    String[] words = command.split(" ", 3);
    if (words[0].equals("clock")) {
      return List.of(Long.toString(System.nanoTime()));
    }
    return FaultWorker.counted(
        switch (words[0]) {
          case "first-reads" -> group(words[1]).firstReads();
          case "heard" -> group(words[1]).heard();
          case "stop" -> group(words[1]).stop();
          case "failures" -> group(words[1]).lastFailures();
          default -> {
            execute(words);
            yield List.of();
          }
        });
  }

  private void execute(String[] words) throws Exception {
    String name = words[1];
    switch (words[0]) {
      case "group" ->
          groups.put(name, new ClientGroup(name, ClientAccess.parse(words[2]), factory));
      case "work" -> group(name).work(Integer.parseInt(words[2]));
      case "idle" -> group(name).idle(Integer.parseInt(words[2]));
      case "open" -> group(name).open(Integer.parseInt(words[2]));
      case "keep" -> group(name).keep(Duration.parse(words[2]));
      case "hold-and-watch" -> group(name).holdAndWatch(Duration.parse(words[2]));
      case "read" -> group(name).pace(CalledOperation.READ, Duration.parse(words[2]));
      case "write" -> group(name).pace(CalledOperation.WRITE, Duration.parse(words[2]));
      case "newcomer" -> group(name).addNewcomer();
      case "close" -> {
        group(name).close();
        groups.remove(name);
      }
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    }
  }

  private ClientGroup group(String name) {
    return Objects.requireNonNull(groups.get(name), name);
  }
}
