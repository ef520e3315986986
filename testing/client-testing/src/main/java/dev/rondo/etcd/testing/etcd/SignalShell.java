package dev.rondo.etcd.testing.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Sends signals through one shell that keeps running. To start {@code kill} for each signal would
 * take milliseconds, and processor time from what is measured. Not thread-safe.
 */
final class SignalShell implements AutoCloseable {
  private static final String SCRIPT =
      "while read -r signal pid; do kill -s \"$signal\" \"$pid\" 2>/dev/null; echo $?; done";

  private final Process shell;

  private SignalShell(Process shell) {
    this.shell = shell;
  }

  static SignalShell start() {
    try {
      return new SignalShell(new ProcessBuilder("sh", "-c", SCRIPT).start());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start a shell", e);
    }
  }

  /** Returns once the signal, such as {@code STOP}, was sent. */
  void send(String signal, long pid) {
    var failure = "cannot send " + signal + " to process " + pid;
    try {
      shell.outputWriter(UTF_8).append(signal + " " + pid + "\n").flush();
      if (!"0".equals(shell.inputReader(UTF_8).readLine())) {
        throw new IllegalStateException(failure);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(failure, e);
    }
  }

  @Override
  public void close() {
    shell.destroy();
  }
}
