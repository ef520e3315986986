package dev.rondo.etcd.seeds;

import dev.rondo.etcd.simulation.loop.EventLoop;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * Puts what the client logs into the trace of the run on this thread. A stack trace fails the run:
 * no application code throws there, so it comes from a task of the client.
 */
final class LogInTrace extends PrintStream {
  private static final ThreadLocal<EventLoop> RUNNING = new InheritableThreadLocal<>();
  private static final String WARNING = "WARN ";

  private LogInTrace(PrintStream console) {
    super(console, true, StandardCharsets.UTF_8);
  }

  static synchronized void start(EventLoop loop) {
    if (!(System.err instanceof LogInTrace)) {
      System.setErr(new LogInTrace(System.err));
    }
    RUNNING.set(loop);
  }

  static void stop() {
    RUNNING.remove();
  }

  @Override
  public void println(String line) {
    EventLoop loop = RUNNING.get();
    if (loop == null) {
      super.println(line);
    } else {
      loop.note(
          "log:", line.substring(Math.max(0, line.indexOf(WARNING)))); // without the real time
    }
  }

  /** Is called for each line of a stack trace, first with the exception itself. */
  @Override
  public void println(Object line) {
    EventLoop loop = RUNNING.get();
    if (loop == null) {
      super.println(line);
    } else if (line instanceof Throwable logged) {
      loop.fail(logged);
    }
  }
}
