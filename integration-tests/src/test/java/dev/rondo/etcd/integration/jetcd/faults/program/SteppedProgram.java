package dev.rondo.etcd.integration.jetcd.faults.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.Client;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;

/**
 * Uses one client with jetcd's default settings at the endpoints that it is given. It obeys one
 * command in each line of its input, and responds with some lines and then an empty one.
 *
 * <ul>
 *   <li>{@code round PREFIX SEED BURST PATIENCE} creates new actors.
 *   <li>{@code start STEP} lets them take a step.
 *   <li>{@code finish LIMIT} waits for them, and prints those that have not finished.
 *   <li>{@code end} prints their notes.
 * </ul>
 */
public final class SteppedProgram {
  private final Client client;
  private ProgramRound round;

  private SteppedProgram(Client client) {
    this.client = client;
  }

  public static void main(String[] endpoints) throws IOException {
    SteppedProgram program = new SteppedProgram(Client.builder().endpoints(endpoints).build());
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      program.obey(line.split(" ", -1)).forEach(System.out::println);
      System.out.println();
    }
    System.exit(0);
  }

  private List<String> obey(String[] words) {
    switch (words[0]) {
      case "round" -> {
        Stage stage = new Stage(client, words[1], new Notebook(), Duration.parse(words[4]));
        round = new ProgramRound(stage, Long.parseLong(words[2]), Integer.parseInt(words[3]));
      }
      case "start" -> round.start(RoundStep.valueOf(words[1]));
      case "finish" -> {
        return round.finish(Duration.parse(words[1]));
      }
      case "end" -> {
        return round.end().stream().map(Note::line).toList();
      }
      default -> throw new IllegalArgumentException("unknown command: " + words[0]);
    }
    return List.of();
  }
}
