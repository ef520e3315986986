package dev.rondo.etcd.benchmarks.instances;

import dev.rondo.etcd.benchmarks.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Runs a fleet in one process. It accepts these commands:
 *
 * <ul>
 *   <li>{@code start COUNT}: starts clients until there are that many, and returns nothing;
 *   <li>{@code confirmed MARKER}: returns how many have cached this marker, and have read since;
 *   <li>{@code usage}: returns a {@link WorkerUsage}.
 * </ul>
 */
public final class FleetWorker implements Worker.Service {
  /** The system property that tells Rondo its quiet threshold and its probe timeout. */
  public static final String LIVENESS_MILLIS = "benchmark.liveness";

  private final Supplier<FleetClient> clients;
  private final List<FleetInstance> instances = new ArrayList<>();

  private FleetWorker(Supplier<FleetClient> clients) {
    this.clients = clients;
  }

  /** Serves until standard input ends. The clients log nothing: each fault would fill screens. */
  public static void serve(Supplier<FleetClient> clients) {
    Logger.getLogger("").setLevel(Level.OFF);
    System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "off");
    Worker.serve(() -> new FleetWorker(clients));
  }

  @Override
  public List<String> answer(String command) {
    String[] words = command.split(" ", 2);
    return switch (words[0]) {
      case "start" -> {
        start(Integer.parseInt(words[1]));
        yield List.of();
      }
      case "confirmed" -> List.of(Long.toString(confirmed(words[1])));
      case "usage" -> List.of(WorkerUsage.read().toString());
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    };
  }

  /** Builds all clients first, so that their logins come at once. */
  private void start(int count) {
    int first = instances.size();
    for (int i = first; i < count; i++) {
      instances.add(new FleetInstance(clients.get()));
    }
    for (int i = first; i < count; i++) {
      instances.get(i).start(Integer.toString(i));
    }
  }

  private long confirmed(String marker) {
    return instances.stream().filter(instance -> instance.hasConfirmed(marker)).count();
  }
}
