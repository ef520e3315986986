package dev.rondo.etcd.integration.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.program.ProgramResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A shell in a folder, which runs commands as pages show them.
 *
 * @param variables in addition to those of this process
 */
record Terminal(Path folder, Map<String, String> variables) {
  private static final Duration LIMIT = Duration.ofMinutes(20);
  private static final Pattern COLOUR = Pattern.compile("\\e\\[[\\d;]*m");

  static Terminal in(Path folder) throws IOException {
    return new Terminal(Files.createDirectories(folder), Map.of());
  }

  /** Clones the last commit of this repository into {@code folder}, and goes there. */
  static Terminal inCloneAt(Path folder) throws IOException, InterruptedException {
    Terminal terminal = in(folder);
    terminal.run("git clone --quiet '" + Path.of("..").toRealPath().toUri() + "' .");
    return terminal;
  }

  Terminal with(String variable, String value) {
    Map<String, String> more = new HashMap<>(variables);
    more.put(variable, value);
    return new Terminal(folder, Map.copyOf(more));
  }

  ManualPage page(String path) {
    return new ManualPage(folder.resolve(path));
  }

  /** Runs commands that must succeed, and returns what they print. */
  String run(String commands) throws IOException, InterruptedException {
    ProgramResult result = attempt(commands);
    assertThat(result.code()).as("%s%n%s", commands, result.output()).isZero();
    return result.output();
  }

  ProgramResult attempt(String commands) throws IOException, InterruptedException {
    ProcessBuilder shell = new ProcessBuilder("bash", "-ec", commands).directory(folder.toFile());
    shell.environment().remove("MAVEN_OPTS"); // those of the build that runs this test
    shell.environment().putAll(variables);
    ProgramResult result = ProgramResult.of(shell, LIMIT);
    return new ProgramResult(result.code(), COLOUR.matcher(result.output()).replaceAll(""));
  }
}
