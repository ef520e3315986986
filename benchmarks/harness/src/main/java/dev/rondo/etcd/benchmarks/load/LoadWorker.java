package dev.rondo.etcd.benchmarks.load;

import dev.rondo.etcd.benchmarks.Worker;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Runs one client in its own process. A failed call ends the process. It accepts these commands:
 *
 * <ul>
 *   <li>{@code MILLIS OPERATION CALLERS VALUE-BYTES}: runs one turn, and returns a {@link
 *       LoadReport};
 *   <li>{@code member}: returns {@link LoadClient#onlyMember}.
 * </ul>
 */
public final class LoadWorker {
  private LoadWorker() {}

  /** Serves until standard input ends. The only argument is the endpoints, separated by commas. */
  public static void serve(String[] arguments, LoadClient.LoadClientFactory factory) {
    Logger.getLogger("").setLevel(Level.WARNING);
    Worker.serve(
        () -> {
          LoadClient client = factory.open(List.of(arguments[0].split(",", -1)));
          return command -> List.of(answer(client, command));
        });
  }

  private static String answer(LoadClient client, String command) throws Exception {
    if (command.equals("member")) {
      return Long.toString(client.onlyMember());
    }
    String[] timeAndShape = command.split(" ", 2);
    ClosedLoop loop = new ClosedLoop(client, LoadShape.parse(timeAndShape[1]));
    return loop.run(Long.parseLong(timeAndShape[0])).toString();
  }
}
