package dev.rondo.etcd.testing.program;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The result of a program.
 *
 * @param code the exit code
 * @param output standard output and standard error
 */
public record ProgramResult(int code, String output) {
  /**
   * Starts a program without input, and waits for its end.
   *
   * @param limit how long it may take before it is killed, with the processes that it has started
   */
  public static ProgramResult of(ProcessBuilder program, Duration limit)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile("rondo-program-", ".log");
    try {
      Process process = program.redirectErrorStream(true).redirectOutput(output.toFile()).start();
      try {
        process.getOutputStream().close();
        if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
          throw new IllegalStateException(
              "still running after " + limit + ": " + Files.readString(output));
        }
        return new ProgramResult(process.exitValue(), Files.readString(output));
      } finally {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
    } finally {
      Files.delete(output);
    }
  }
}
