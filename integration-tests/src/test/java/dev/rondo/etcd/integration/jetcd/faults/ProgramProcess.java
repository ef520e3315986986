package dev.rondo.etcd.integration.jetcd.faults;

import dev.rondo.etcd.integration.jetcd.faults.program.Note;
import dev.rondo.etcd.integration.jetcd.faults.program.RoundStep;
import dev.rondo.etcd.testing.program.JavaProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A {@link SteppedProgram} in its own JVM. */
record ProgramProcess(ClientJar jar, Process process, Path log) implements AutoCloseable {
  static ProgramProcess start(ClientJar jar, List<String> command, Path folder) throws IOException {
    Path log = folder.resolve(jar + ".log");
    List<String> arguments = new ArrayList<>(command);
    arguments.add(0, "-Drondo.jetcd.exactlyOnce=" + (jar == ClientJar.RONDO_EXACTLY_ONCE));
    return new ProgramProcess(
        jar, JavaProgram.prepare(arguments).redirectError(log.toFile()).start(), log);
  }

  void beginRound(int number, long seed, int burst) {
    var unused = command("round", jar + "/" + number + "/", seed, burst, jar.patience());
  }

  void start(RoundStep step) {
    var unused = command("start", step);
  }

  /** Returns the actors that have not finished their steps in time. */
  List<String> finish(Duration limit) {
    return command("finish", limit);
  }

  List<Note> endRound() {
    return command("end").stream().map(Note::parse).toList();
  }

  private List<String> command(Object... words) {
    try {
      String command = Stream.of(words).map(String::valueOf).collect(Collectors.joining(" "));
      if (process.isAlive()) {
        process.outputWriter().append(command).append('\n').flush();
      }
      List<String> response = new ArrayList<>();
      for (String line = nextLine(); !line.isEmpty(); line = nextLine()) {
        response.add(line);
      }
      return response;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String nextLine() throws IOException {
    String line = process.inputReader().readLine();
    if (line == null) {
      throw new IllegalStateException(
          "the program on " + jar + " has ended: " + Files.readString(log));
    }
    return line;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
