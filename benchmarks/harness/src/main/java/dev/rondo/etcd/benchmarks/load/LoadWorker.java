package dev.rondo.etcd.benchmarks.load;

import dev.rondo.etcd.benchmarks.Worker;
import dev.rondo.etcd.benchmarks.cost.Target;
import dev.rondo.etcd.benchmarks.load.ClosedLoop.CallStarter;
import dev.rondo.etcd.benchmarks.load.Job.Api;
import dev.rondo.etcd.benchmarks.load.Job.BlockingCall;
import dev.rondo.etcd.benchmarks.load.Job.Call;
import dev.rondo.etcd.benchmarks.load.Job.Feature;
import dev.rondo.etcd.benchmarks.load.Job.Pace;
import dev.rondo.etcd.benchmarks.load.LoadShape.LoadOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Runs one client in its own process. A failed call ends the process. It accepts these commands:
 *
 * <ul>
 *   <li>{@code MILLIS OPERATION CALLERS VALUE-BYTES}: runs one turn, and returns a {@link
 *       LoadReport};
 *   <li>{@code job MILLIS JOB}: runs one turn of a {@link Job}, and returns a {@link LoadReport} or
 *       {@link #NO_SUCH_API};
 *   <li>{@code heap JOB}: returns {@link LoadClient#heapDuring};
 *   <li>{@code member}: returns {@link LoadClient#onlyMember}.
 * </ul>
 */
public final class LoadWorker {
  /** The response to a job that the library cannot perform through the requested API. */
  public static final String NO_SUCH_API = "none";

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
    String[] words = command.split(" ", 3);
    if (words[0].equals("heap")) {
      return Long.toString(client.heapDuring(Job.parse(command.substring("heap ".length()))));
    }
    if (words[0].equals("job")) {
      return run(client, Job.parse(words[2]), Long.parseLong(words[1]));
    }
    return run(client, LoadShape.parse(words[1] + " " + words[2]), Long.parseLong(words[0]));
  }

  private static String run(LoadClient client, LoadShape shape, long millis) throws Exception {
    boolean isGet = shape.operation() == LoadOperation.GET;
    List<CallStarter> calls = new ArrayList<>();
    for (int i = 0; i < shape.callers(); i++) {
      Target target = client.target(LoadShape.key(i), shape.value());
      calls.add(isGet ? target::get : target::put);
    }
    return new ClosedLoop(calls, isGet ? shape.valueBytes() : 0).runChained(millis).toString();
  }

  private static String run(LoadClient client, Job job, long millis) throws Exception {
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < job.callers(); i++) {
      Call call = client.call(job, i);
      if (call == null) {
        return NO_SUCH_API;
      }
      calls.add(call);
    }
    if (job.feature() == Feature.WATCH) {
      return runWatched(client, job, calls.get(0), millis);
    }
    ClosedLoop loop = loop(job, calls);
    return (job.api() == Api.ASYNC && job.pace() == Pace.FLAT_OUT
            ? loop.runChained(millis)
            : loop.runOnThreads(millis, job.pace()))
        .toString();
  }

  private static String runWatched(LoadClient client, Job job, Call write, long millis)
      throws Exception {
    Semaphore events = new Semaphore(0);
    BlockingCall delivery =
        () -> {
          int written = write.start().get();
          return events.tryAcquire(written, 30, TimeUnit.SECONDS) ? written : 0;
        };
    AutoCloseable watch = client.watch(job, events::release);
    try (watch) {
      return loop(job, List.of(BlockingCall.of(delivery)))
          .runOnThreads(millis, job.pace())
          .toString();
    }
  }

  private static ClosedLoop loop(Job job, List<Call> calls) {
    return new ClosedLoop(calls.stream().map(LoadWorker::starter).toList(), job.expected());
  }

  private static CallStarter starter(Call call) {
    return listener -> {
      var unused =
          call.start()
              .whenComplete((count, failure) -> listener.ended(count == null ? 0 : count, failure));
    };
  }
}
