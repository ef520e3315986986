package dev.rondo.etcd.benchmarks.start;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The processor time of each thread of a process, as Linux counts it. The total that Java reports
 * has steps of 10 ms, which is a large part of what an idle minute takes.
 */
record ThreadTimes(Map<Path, Long> nanos) {
  static ThreadTimes of(ProcessHandle process) throws IOException {
    Map<Path, Long> nanos = new HashMap<>();
    try (var threads = Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/task"))) {
      for (Path thread : threads) {
        try {
          String statistics = Files.readString(thread.resolve("schedstat"));
          nanos.put(thread, Long.valueOf(statistics.substring(0, statistics.indexOf(' '))));
        } catch (IOException e) {
          if (Files.exists(thread)) { // or else it has just ended
            throw e;
          }
        }
      }
    }
    return new ThreadTimes(nanos);
  }

  /** Returns the time since an earlier reading, without that of threads which have ended. */
  Duration since(ThreadTimes earlier) {
    return Duration.ofNanos(
        nanos.entrySet().stream()
            .mapToLong(
                thread -> thread.getValue() - earlier.nanos.getOrDefault(thread.getKey(), 0L))
            .sum());
  }
}
