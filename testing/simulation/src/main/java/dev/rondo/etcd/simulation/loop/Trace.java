package dev.rondo.etcd.simulation.loop;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What has happened in a simulation. Events become text only when somebody reads them. */
public final class Trace {
  private static final int MAX_LINE = 400;

  /** gRPC describes a timeout with times that it has read from the clock of this machine. */
  private static final Pattern REAL_TIME = Pattern.compile("_nanos=\\d+|\\d+ns");

  private final List<TracedEvent> events = new ArrayList<>();

  private record TracedEvent(long nanos, List<@Nullable Object> parts) {}

  void add(long nanos, @Nullable Object[] parts) {
    events.add(new TracedEvent(nanos, Arrays.asList(parts)));
  }

  /** Returns all events, a line each. */
  public List<String> lines() {
    return last(events.size());
  }

  /** Returns the last events, a line each. */
  public List<String> last(int count) {
    return events.stream().skip(Math.max(0, events.size() - count)).map(Trace::line).toList();
  }

  /** Returns the lines that begin with this subject, such as a link. */
  public List<String> linesOf(Object subject) {
    return events.stream()
        .filter(event -> subject.equals(event.parts().get(0)))
        .map(Trace::line)
        .toList();
  }

  private static String line(TracedEvent event) {
    String text = event.parts().stream().map(Trace::text).collect(Collectors.joining(" "));
    text = REAL_TIME.matcher(text).replaceAll("");
    return String.format(Locale.ROOT, "%10.6f %." + MAX_LINE + "s", event.nanos() / 1e9, text);
  }

  private static String text(@Nullable Object part) {
    if (part instanceof Supplier<?> lazy) {
      return text(lazy.get());
    }
    return String.valueOf(part).replaceAll("\\s+", " ").strip();
  }
}
