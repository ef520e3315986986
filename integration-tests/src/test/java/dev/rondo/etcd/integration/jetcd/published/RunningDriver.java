package dev.rondo.etcd.integration.jetcd.published;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.integration.jetcd.CompiledPrograms;
import dev.rondo.etcd.testing.program.JavaProgram;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The JVM of a driver from {@code src/test/resources/jetcd/published}. */
final class RunningDriver implements AutoCloseable {
  private static final Path SOURCES = Path.of("src/test/resources/jetcd/published");

  private final Process process;
  private final Path log;
  private final Map<String, String> failures = new LinkedHashMap<>();
  private String round = "";

  /**
   * Starts a driver that was compiled into {@code folder}.
   *
   * @param name the prefix of its keys, and the name of its log
   */
  RunningDriver(String driver, Path folder, List<File> jars, String endpoint, String name)
      throws IOException {
    log = folder.resolve(name + ".log");
    String classPath = folder + File.pathSeparator + join(jars);
    process =
        JavaProgram.prepare(List.of("-cp", classPath, "Driver", driver, endpoint, "/" + name))
            .directory(folder.toFile())
            .redirectError(log.toFile())
            .start();
  }

  static void compile(String driver, List<File> jars, Path folder) {
    CompiledPrograms.compile(SOURCES.resolve(driver + ".java"), SOURCES, join(jars), folder);
  }

  private static String join(List<File> jars) {
    return jars.stream().map(File::getPath).collect(joining(File.pathSeparator));
  }

  Process process() {
    return process;
  }

  /** Returns when the calls of a round have started. */
  void start(String round) throws IOException {
    this.round = round;
    process.outputWriter().append(round).append('\n').flush();
    assertThat(nextLine()).isEqualTo("started");
  }

  /** Returns when the calls of the round have ended. */
  void finish() throws IOException {
    for (String line = nextLine(); !line.equals("done"); line = nextLine()) {
      int tab = line.indexOf('\t');
      if (!line.endsWith("\tok")) {
        failures.put(round + ": " + line.substring(0, tab), line.substring(tab + 1));
      }
    }
  }

  private String nextLine() throws IOException {
    String line = process.inputReader().readLine();
    if (line == null) {
      throw new AssertionError("the program has ended: " + log());
    }
    return line;
  }

  /** Returns why calls have failed so far, by round and call. */
  Map<String, String> failures() {
    return new LinkedHashMap<>(failures);
  }

  String log() throws IOException {
    return Files.readString(log);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
