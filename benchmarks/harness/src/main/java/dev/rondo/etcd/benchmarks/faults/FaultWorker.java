package dev.rondo.etcd.benchmarks.faults;

import dev.rondo.etcd.benchmarks.Worker;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one client in its own process. It accepts these commands:
 *
 * <ul>
 *   <li>{@code clock}: returns its {@link System#nanoTime};
 *   <li>{@code use ENDPOINTS}: lets later callers use a client with these endpoints. Each list of
 *       endpoints has one client, which stays open;
 *   <li>{@code start PREFIX READERS WRITERS PAUSE-MILLIS [serializable]}: starts the callers;
 *   <li>{@code watch ENDPOINTS KEY}: opens one more client that watches the key, and lets later
 *       callers use it;
 *   <li>{@code heard}: returns the number of events that these clients have had, followed by the
 *       client, the time and the value of each;
 *   <li>{@code answering}: returns the members that have responded since the last such command;
 *   <li>{@code failures}: returns the last failure of a read and the last failure of a write;
 *   <li>{@code stop}: stops the callers, and returns the number of calls, followed by all calls.
 * </ul>
 */
public final class FaultWorker implements Worker.Service {
  private final FaultTarget.FaultTargetFactory factory;
  private final Optional<Path> ca;
  private final Map<String, FaultTarget> targets = new HashMap<>(); // by their endpoints
  private final Queue<String> heard = new ConcurrentLinkedQueue<>();
  private int watchers;
  private FaultTarget target;
  private @Nullable FaultCallers faultCallers;

  private FaultWorker(FaultTarget.FaultTargetFactory factory, String endpoints, Optional<Path> ca)
      throws Exception {
    this.factory = factory;
    this.ca = ca;
    this.target = target(endpoints);
  }

  /**
   * Serves until standard input ends. The arguments are the endpoints, separated by commas, and
   * optionally the CA certificate to trust.
   */
  public static void serve(String[] arguments, FaultTarget.FaultTargetFactory faultTargetFactory) {
    Logger.getLogger("").setLevel(Level.WARNING);
    Optional<Path> ca =
        arguments.length > 1 ? Optional.of(Path.of(arguments[1])) : Optional.empty();
    Worker.serve(() -> new FaultWorker(faultTargetFactory, arguments[0], ca));
  }

  @Override
  public List<String> answer(String command) throws Exception {
    String[] words = command.split(" ", -1);
    return switch (words[0]) {
      case "clock" -> List.of(Long.toString(System.nanoTime()));
      case "use" -> use(words[1]);
      case "start" -> start(words);
      case "watch" -> watch(words[1], words[2]);
      case "heard" -> counted(List.copyOf(heard));
      case "answering" -> List.of(words(started().answering()));
      case "failures" -> List.of(started().lastFailures());
      case "stop" -> stop();
      default -> throw new IllegalArgumentException("unknown command " + command);
    };
  }

  private List<String> use(String endpoints) throws Exception {
    target = target(endpoints);
    return List.of("using");
  }

  private FaultTarget target(String endpoints) throws Exception {
    FaultTarget known = targets.get(endpoints);
    if (known == null) {
      known = factory.open(List.of(endpoints.split(",", -1)), ca);
      targets.put(endpoints, known);
    }
    return known;
  }

  private List<String> start(String[] words) {
    faultCallers =
        FaultCallers.start(
            target,
            words[1],
            Integer.parseInt(words[2]),
            Integer.parseInt(words[3]),
            System.nanoTime(),
            Long.parseLong(words[4]),
            words.length > 5 && words[5].equals("serializable"));
    return List.of("started");
  }

  private List<String> watch(String endpoints, String key) throws Exception {
    int client = watchers++;
    target = factory.open(List.of(endpoints.split(",", -1)), ca);
    target.watch(key, value -> heard.add(client + " " + System.nanoTime() + " " + value));
    return List.of("watching");
  }

  private FaultCallers started() {
    if (faultCallers == null) {
      throw new IllegalStateException("start the callers first");
    }
    return faultCallers;
  }

  private static String words(Set<Long> members) {
    return new TreeSet<>(members).stream().map(String::valueOf).collect(Collectors.joining(" "));
  }

  private List<String> stop() throws InterruptedException {
    return counted(started().stop());
  }

  /** Returns the number of the items, followed by a line for each. */
  static List<String> counted(List<?> items) {
    return Stream.concat(Stream.of(items.size()), items.stream()).map(String::valueOf).toList();
  }
}
