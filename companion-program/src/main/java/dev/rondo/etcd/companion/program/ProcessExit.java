package dev.rondo.etcd.companion.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.companion.CompanionCluster;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/**
 * Ends the process, with a sentence and an exit code. Failures halt the JVM without closing the
 * cluster, which might not respond any more; stored data survives that as it survives a kill.
 */
final class ProcessExit {
  private static final int STOPPED = 0;
  private static final int CANNOT_START = 1;
  private static final int BAD_FLAGS = 2;
  private static final int FAILED = 3;
  private static final int DRILL_FAILED = 4;
  private static final int DRILL_INCOMPLETE = 5;
  private static final long CLOSE_TIMEOUT_MILLIS = 10_000;

  // Prepared now, because nothing can be allocated when they are needed.
  private final Runtime runtime = Runtime.getRuntime();
  private final PrintStream errors = System.err;
  private final byte[] heapIsFull =
      line("the JVM is out of memory; increase the heap with -Xmx, or lower the storage quota");

  private final Thread mainThread = Thread.currentThread();
  private volatile @Nullable CompanionCluster cluster; // null while it starts
  private volatile int codeOnSignal = STOPPED; // the JVM's own would be 128 plus the signal

  private ProcessExit() {}

  /** Handles signals, and failures that end a thread, from now on. */
  static ProcessExit install() {
    var exit = new ProcessExit();
    Thread.setDefaultUncaughtExceptionHandler(exit::uncaught);
    exit.runtime.addShutdownHook(new Thread(exit::stop, "companion-signal"));
    return exit;
  }

  void closeOnSignal(CompanionCluster started) {
    cluster = started;
  }

  /** Keeps a drill that a signal ends from looking as if it had passed. */
  void expectVerdict() {
    codeOnSignal = DRILL_INCOMPLETE;
  }

  void endDrill(boolean hasPassed) {
    closeCluster();
    halt(hasPassed ? STOPPED : DRILL_FAILED, new byte[0]);
  }

  void abortDrill(IllegalStateException reason) {
    closeCluster();
    halt(DRILL_INCOMPLETE, line(reason.getMessage()));
  }

  void refuseFlags(String reason) {
    halt(BAD_FLAGS, line(reason));
  }

  void failToStart(RuntimeException failure) {
    halt(CANNOT_START, line(failure.getMessage()));
  }

  void failWhileServing(Throwable failure) {
    halt(FAILED, line(failure.getMessage()));
  }

  /** Errors end the process. Members report the exceptions that they cannot survive themselves. */
  private void uncaught(Thread thread, Throwable failure) {
    if (failure instanceof OutOfMemoryError) {
      halt(FAILED, heapIsFull);
    }
    failure.printStackTrace(errors);
    if (failure instanceof Error || thread.equals(mainThread)) {
      halt(
          FAILED,
          line(
              "the thread "
                  + thread.getName()
                  + " has failed with the error above; this is probably a bug in the companion"));
    }
  }

  private void stop() {
    closeCluster();
    halt(codeOnSignal, new byte[0]);
  }

  private void closeCluster() {
    var started = cluster;
    if (started != null) {
      var closing = new Thread(started::close, "companion-close");
      closing.start();
      try {
        closing.join(CLOSE_TIMEOUT_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Synchronized, so that only the first of several failures is printed. */
  private synchronized void halt(int code, byte[] line) {
    try {
      errors.write(line, 0, line.length);
    } finally {
      runtime.halt(code);
    }
  }

  private static byte[] line(@Nullable String reason) {
    return ("error: " + reason + System.lineSeparator()).getBytes(UTF_8);
  }
}
