package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.activity.ClusterEvent;
import dev.rondo.etcd.companion.activity.ClusterEventType;
import dev.rondo.etcd.companion.consensus.KnownLeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the latest events of a cluster: starts, stops, faults and changes of the leader, each
 * with its time of day in UTC. Events are kept in memory, as text and as data, and also logged at
 * DEBUG.
 */
final class ClusterEventLog {
  private static final Logger log = LoggerFactory.getLogger(CompanionCluster.class);
  private static final int CAPACITY = 5000;

  private final Clock clock;
  private final ArrayDeque<String> lines = new ArrayDeque<>(); // guarded by this
  private final ArrayDeque<ClusterEvent> events = new ArrayDeque<>(); // guarded by this
  private final Map<String, Boolean> leads = new HashMap<>(); // of running members; likewise
  private long lastNanos = System.nanoTime(); // guarded by this

  ClusterEventLog(Clock clock) {
    this.clock = clock;
  }

  void note(String who, String what) {
    log.debug("{} {}", who, what);
    var line = LocalTime.now(clock).truncatedTo(ChronoUnit.MILLIS) + " " + who + " " + what;
    synchronized (this) {
      append(lines, line);
    }
  }

  void note(String member, ClusterEventType type, String what) {
    note(member, what);
    add(member, type);
  }

  /** Notes what a member knows of the leader, and whether that begins or ends its leadership. */
  void noteLeadership(String member, Supplier<KnownLeader> current) {
    note(member, "updated its view of the leader: " + current.get());
    synchronized (this) {
      boolean isLeader = current.get().leads(); // under the lock, so that the latest state wins
      if (leads.replace(member, !isLeader, isLeader)) {
        add(member, isLeader ? ClusterEventType.ELECTED : ClusterEventType.DEPOSED);
      }
    }
  }

  private synchronized void add(String member, ClusterEventType type) {
    switch (type) {
      case STARTED -> leads.put(member, false);
      case KILLED, STOPPED -> leads.remove(member);
      default -> {}
    }
    lastNanos += Math.max(1, System.nanoTime() - lastNanos);
    append(events, new ClusterEvent(lastNanos, member, type));
  }

  private static <T> void append(ArrayDeque<T> latest, T element) {
    if (latest.size() == CAPACITY) {
      latest.removeFirst();
    }
    latest.add(element);
  }

  /** Returns the events, with strictly increasing times. */
  synchronized List<ClusterEvent> events() {
    return List.copyOf(events);
  }

  synchronized List<String> lines() {
    return List.copyOf(lines);
  }

  void writeTo(Path file) throws IOException {
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.write(file, lines());
  }
}
