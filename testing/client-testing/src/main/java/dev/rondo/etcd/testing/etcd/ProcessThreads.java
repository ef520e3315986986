package dev.rondo.etcd.testing.etcd;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;

/** Looks at the threads of another process, as Linux lists them in {@code /proc}. */
final class ProcessThreads {
  private static final Duration INTERVAL = Duration.ofMillis(1); // a throttle's periods are short

  private ProcessThreads() {}

  /**
   * Returns once all threads have stopped. One thread receives {@code SIGSTOP}, and the others run
   * on until it gets a processor. Returns at once if the system does not list the process.
   */
  static void awaitStopped(Process process, Duration atMost) {
    Path threads = Path.of("/proc", Long.toString(process.pid()), "task");
    Awaitility.await("the stop of process " + process.pid())
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .atMost(atMost)
        .pollDelay(Duration.ZERO)
        .pollInterval(INTERVAL)
        .ignoreExceptionsInstanceOf(IOException.class) // a thread has just ended
        .until(() -> !Files.exists(threads) || areStopped(threads));
  }

  private static boolean areStopped(Path threads) throws IOException {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(threads)) {
      for (Path thread : all) {
        if (!Files.readString(thread.resolve("status")).contains("State:\tT")) {
          return false;
        }
      }
      return true;
    }
  }
}
