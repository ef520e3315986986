package dev.rondo.etcd.companion.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.rondo.etcd.companion.activity.CallRecording;
import dev.rondo.etcd.companion.activity.ClusterEvent;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records a cluster for one viewer. A frame is the state of the members and what has happened since
 * the previous frame, as JSON. Its times are milliseconds since 1970. Not thread-safe.
 */
final class Frames implements AutoCloseable {
  /** The longest time that a page shows. */
  static final Duration WINDOW = Duration.ofSeconds(30);

  private final ControlledCluster cluster;
  private final CallRecording recording;
  private final long startMillis = System.currentTimeMillis();
  private final long startNanos = System.nanoTime();
  private long previousNanos = startNanos;
  private @Nullable ClusterEvent lastEvent;
  private double callsPerSecond;

  Frames(ControlledCluster cluster) {
    this.cluster = cluster;
    this.recording = cluster.recordCalls();
  }

  /** Returns the next frame for a page that shows the time {@code window}. */
  JsonObject next(Duration window) {
    var taken = recording.takeEnded();
    var waiting = recording.waiting();
    var events = newEvents();
    var members = cluster.members(); // last, so that it has all members named above
    long now = System.nanoTime();
    long span = Math.min(now - previousNanos, window.toNanos());
    var ended = taken.stream().filter(call -> now - call.endNanos() <= window.toNanos()).toList();
    previousNanos = now;
    callsPerSecond = ended.size() * 1e9 / Math.max(span, 1);

    var frame = new JsonObject();
    frame.addProperty("time", millis(now));
    frame.addProperty("since", millis(now - span));
    frame.addProperty("window", window.toMillis());
    frame.add("members", MemberSnapshot.toJson(members));
    frame.add("events", events);
    frame.add("clients", ClientCounts.toJson(members, ended, waiting));
    frame.add("lanes", new LaneMarks(now, window).toJson(members, ended, waiting));
    return frame;
  }

  private JsonArray newEvents() {
    var events = new JsonArray();
    for (var event : cluster.events()) {
      if (lastEvent == null || event.nanos() - lastEvent.nanos() > 0) {
        lastEvent = event;
        var json = new JsonObject();
        json.addProperty("time", millis(event.nanos()));
        json.addProperty("member", event.member());
        json.addProperty("type", event.type().name().toLowerCase(Locale.ROOT));
        events.add(json);
      }
    }
    return events;
  }

  private long millis(long nanos) {
    return startMillis + TimeUnit.NANOSECONDS.toMillis(nanos - startNanos);
  }

  /** Returns the rate of calls in the latest frame. */
  double callsPerSecond() {
    return callsPerSecond;
  }

  /** Returns the time since the recording began. */
  Duration age() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  @Override
  public void close() {
    recording.close();
  }
}
