package dev.rondo.etcd.benchmarks.instances;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/** The application around one client. It reads at intervals, and whenever the marker changes. */
final class FleetInstance {
  private final FleetClient client;
  private final Set<String> seen = ConcurrentHashMap.newKeySet();
  private final Set<String> confirmed = ConcurrentHashMap.newKeySet();

  FleetInstance(FleetClient client) {
    this.client = client;
  }

  void start(String id) {
    client.start(id, this::onMarker);
  }

  /** Returns whether this marker has reached the cache, and a read has succeeded afterwards. */
  boolean hasConfirmed(String marker) {
    return confirmed.contains(marker);
  }

  private void onMarker(String marker) {
    if (seen.isEmpty()) {
      readAfter(ThreadLocalRandom.current().nextLong(FleetWorkload.READ_PAUSE.toMillis()));
    }
    if (seen.add(marker)) {
      readAndThen(() -> confirmed.add(marker));
    }
  }

  private void readAfter(long millis) {
    Runnable next = () -> readAfter(FleetWorkload.READ_PAUSE.toMillis());
    Retries.after(millis).execute(() -> readAndThen(next));
  }

  private void readAndThen(Runnable next) {
    var unused = Retries.untilSuccess(() -> client.read(FleetWorkload.MARKER).thenRun(next));
  }
}
