package dev.rondo.etcd.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Runs a benchmark from the command line. */
public final class BenchmarkLauncher {
  /** Measures, and prints the results. */
  public interface BenchmarkRun<E extends Exception> {
    void run(Path folder, List<String> options) throws IOException, E;
  }

  private BenchmarkLauncher() {}

  /**
   * Runs {@code benchmark}, or prints {@code usage} for {@code --help}. After an invalid option or
   * a failure of the setup, prints only the message and exits with status 1.
   *
   * @param arguments the directory of the benchmarks, followed by the options
   */
  public static <E extends Exception> void launch(
      String[] arguments, String usage, BenchmarkRun<E> benchmark) throws E {
    List<String> options = List.of(arguments).subList(1, arguments.length);
    if (options.contains("--help")) {
      System.out.print(usage);
      return;
    }
    try {
      benchmark.run(Path.of(arguments[0]), options);
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }
}
