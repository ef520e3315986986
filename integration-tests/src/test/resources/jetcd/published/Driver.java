import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Drives a published library through its own API. Each line of the input names a round, in which
 * all calls start at once. The output is "started", a line for each call, and "done".
 */
public abstract class Driver {
  private static final long ROUND_SECONDS = 60;
  private static final long EVENT_SECONDS = 20;

  private final Map<String, CompletableFuture<Void>> events = new ConcurrentHashMap<>();

  /** Connects, and makes what later rounds read. All keys begin with {@code root}. */
  abstract void start(String endpoint, String root) throws Exception;

  /** Adds the calls of a round. A call succeeds if it returns true. */
  abstract void addCalls(String round, Map<String, Callable<Boolean>> calls);

  /** Notes that a listener has heard of {@code name}. */
  final void heard(String name) {
    event(name).complete(null);
  }

  final boolean hears(String name) throws Exception {
    event(name).get(EVENT_SECONDS, TimeUnit.SECONDS);
    return true;
  }

  private CompletableFuture<Void> event(String name) {
    return events.computeIfAbsent(name, unused -> new CompletableFuture<>());
  }

  /** Expects the name of a subclass, an endpoint and a prefix for keys. */
  public static void main(String[] arguments) {
    PrintStream out = System.out;
    System.setOut(System.err); // some libraries log there
    try {
      Driver driver = (Driver) Class.forName(arguments[0]).getConstructor().newInstance();
      driver.start(arguments[1], arguments[2]);
      new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
          .lines()
          .forEach(round -> driver.run(round, out));
    } catch (Throwable e) {
      e.printStackTrace();
    }
    Runtime.getRuntime().halt(0);
  }

  private void run(String round, PrintStream out) {
    Map<String, Callable<Boolean>> calls = new LinkedHashMap<>();
    addCalls(round, calls);
    Map<String, FutureTask<Boolean>> running = new LinkedHashMap<>();
    calls.forEach((name, call) -> running.put(name, new FutureTask<>(call)));
    running.values().forEach(task -> new Thread(task).start());
    out.println("started");
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(ROUND_SECONDS);
    running.forEach((name, task) -> out.println(name + "\t" + outcome(task, end)));
    out.println("done");
  }

  private static String outcome(FutureTask<Boolean> task, long end) {
    try {
      return task.get(end - System.nanoTime(), TimeUnit.NANOSECONDS) ? "ok" : "wrong result";
    } catch (Exception e) {
      e.printStackTrace();
      Throwable root = e;
      while (root.getCause() != null) {
        root = root.getCause();
      }
      return root.toString().replaceAll("\\s+", " ");
    }
  }
}
