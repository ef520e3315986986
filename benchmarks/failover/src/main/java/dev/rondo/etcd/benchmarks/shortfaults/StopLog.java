package dev.rondo.etcd.benchmarks.shortfaults;

import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.regex.Pattern;

/** The log of a leader that has stopped gracefully, in etcd's JSON format. */
record StopLog(List<String> lines) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.[SSSSSS][SSS]XX");

  /**
   * Returns for how many milliseconds the member waited for its clients in its last stop. Between
   * the two messages, etcd sends GOAWAY and waits until all client connections have closed.
   */
  double waitMillis() {
    OffsetDateTime closing = lastTime("closing etcd server");
    // A member that has lost its leadership in the meantime logs "skipped leadership transfer".
    OffsetDateTime closed = lastTime("leadership transfer starting|skipped leadership transfer");
    return Duration.between(closing, closed).toNanos() / 1e6;
  }

  private OffsetDateTime lastTime(String message) {
    Pattern entry = Pattern.compile("\"ts\":\"([^\"]+)\".*\"msg\":\"(" + message + ")");
    return lines.stream()
        .flatMap(line -> entry.matcher(line).results())
        .reduce((earlier, later) -> later)
        .map(match -> OffsetDateTime.parse(match.group(1), TIME))
        .orElseThrow(() -> new IllegalStateException("etcd has not logged \"" + message + "\""));
  }
}
