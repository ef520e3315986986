package dev.rondo.etcd.benchmarks.shortfaults;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets processes run for only 30 ms in every 150, like containers at their CPU limit, until it is
 * closed.
 */
final class Starvation implements AutoCloseable {
  /**
   * Uses only built-in commands, because starting a program takes milliseconds. The status of
   * {@code read} is above 128 after a timeout, and 1 at the end of the input.
   */
  private static final String SCRIPT =
      """
      while true; do
        kill -STOP "$@"; read -t 0.12
        kill -CONT "$@"; read -t 0.03
        (($? > 128)) || exit 0
      done
      """;

  private final Process shell;

  Starvation(List<Long> pids) throws IOException {
    List<String> command = new ArrayList<>(List.of("bash", "-c", SCRIPT, "starvation"));
    pids.forEach(pid -> command.add(pid.toString()));
    shell = new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
  }

  /** Returns once the processes run without pauses. */
  @Override
  public void close() throws IOException {
    shell.getOutputStream().close();
    shell.onExit().join();
  }
}
