package dev.rondo.etcd.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.testing.program.JavaProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A recipe that runs in a JVM of its own, as its page starts it. */
final class RecipeProcess implements AutoCloseable {
  private final Path output = Files.createTempFile("recipe", ".log");
  private final Process process;
  private int awaited; // the length of the output up to the end of the last text that was awaited

  RecipeProcess(Class<?> recipe, List<String> endpoints, String... arguments) throws IOException {
    List<String> all = new ArrayList<>(List.of(String.join(",", endpoints)));
    all.addAll(List.of(arguments));
    List<String> command = new ArrayList<>(JavaProgram.arguments(recipe, all));
    command.add(0, "-Dorg.slf4j.simpleLogger.log.dev.rondo.etcd=warn"); // as a user sees them
    process =
        JavaProgram.prepare(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
  }

  /** Waits until the program prints {@code text}, later than the text of the previous call. */
  void awaitOutput(String text) throws IOException {
    var wait = awaited == 0 ? JavaProgram.awaitStart() : await();
    wait.untilAsserted(() -> assertThat(unread()).contains(text));
    awaited += unread().indexOf(text) + text.length();
  }

  private String unread() throws IOException {
    return Files.readString(output).substring(awaited);
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    Files.delete(output);
  }
}
