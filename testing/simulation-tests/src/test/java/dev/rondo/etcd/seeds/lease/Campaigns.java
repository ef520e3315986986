package dev.rondo.etcd.seeds.lease;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.coordination.Campaign;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import dev.rondo.etcd.simulation.ApplicationThread;
import dev.rondo.etcd.simulation.member.Epoch;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Campaigns for one election, which are started and closed at any moment. Only one task leads at a
 * time, and its worker does not {@linkplain OverlapCheck overlap} with the next leader's. After the
 * faults, each campaign stands once, and only the first in the queue runs its task.
 */
public final class Campaigns implements SeededWorkload {
  private static final String NAME = "campaign";
  private static final String KEYS = NAME + "/";
  private static final Duration TTL = Duration.ofSeconds(3);

  /** Less than the tenth of the TTL by which a session ends before its lease can expire. */
  private static final double LONGEST_LISTENER_DELAY_MILLIS = 250;

  private record Applicant(Application application, Campaign campaign) {}

  private record RunningTask(Leadership leadership, KeyValue key, long since) {}

  private final RunContext run;
  private final OverlapCheck overlap;
  private final Map<String, Applicant> open = new TreeMap<>(); // by value
  private final Map<String, RunningTask> tasks = new TreeMap<>(); // by value
  private int started;

  public Campaigns(RunContext run) {
    this.run = run;
    this.overlap = new OverlapCheck(run, 1);
  }

  @Override
  public void start(Application application) {
    application.repeat(next -> stand(application, next));
  }

  private void stand(Application application, Runnable next) {
    String value = "candidate " + ++started;
    long since = run.loop.now();
    run.loop.note(application, "starts the campaign of", value);
    Campaign campaign =
        application
            .etcd
            .coordination()
            .withTtl(TTL)
            .with(call -> call.executor(busyExecutor(application)))
            .election(NAME)
            .startCampaign(
                value,
                leadership -> lead(application, value, leadership, since),
                ApplicationThread.executor(run.loop, application.process));
    open.put(value, new Applicant(application, campaign));
    application.process.after(
        run.loop.millis(500, 12_000),
        () -> {
          run.check(campaign.isRunning() || application.isClosed(), "%s has given up", value);
          if (run.isWorking()) {
            withdraw(value, campaign, next);
          } else {
            next.run();
          }
        });
  }

  /** Lets a task end, and the next leader start, before a loss listener has had its turn. */
  private Executor busyExecutor(Application application) {
    return task ->
        application.process.after(run.loop.millis(1, LONGEST_LISTENER_DELAY_MILLIS), task);
  }

  private void withdraw(String value, Campaign campaign, Runnable next) {
    run.loop.note(value, "withdraws");
    open.remove(value);
    var unused =
        campaign
            .closeAsync()
            .thenRun(
                () -> {
                  run.check(!tasks.containsKey(value), "%s is closed before its task", value);
                  next.run();
                });
  }

  private void lead(Application application, String value, Leadership leadership, long since)
      throws InterruptedException {
    run.loop.note(value, "leads with token", leadership.token());
    RunningTask task =
        new RunningTask(leadership, keyAtFront(value, leadership.token(), since), since);
    tasks.put(value, task);
    run.check(
        tasks.values().stream().filter(this::counts).count() <= 1,
        "%s lead at once",
        tasks.keySet());
    overlap.start(application, leadership, task.key(), since);
    boolean mayAddFault = run.isWorking() && !run.hasOneFault(); // few others hit the leader
    boolean resigns = run.isWorking() && run.loop.chance(0.7);
    if (mayAddFault && run.loop.chance(0.1)) {
      run.injector.delete(task.key().key().utf8());
    } else if (mayAddFault && run.loop.chance(0.4)) {
      resigns = false;
      run.cluster.members().forEach(member -> run.injector.block(application.process, member));
      healAtEnd(application, leadership);
    }
    try {
      Calls.over(application.etcd.connection())
          .scheduler()
          .sleep(resigns ? run.loop.millis(200, 4_000) : Duration.ofHours(1));
    } finally {
      run.reach(leadership.isHeld() ? "campaign that resigns" : "campaign that loses");
      tasks.remove(value);
      if (leadership.isHeld()) { // after a loss, only the listener stops the worker
        overlap.stop(leadership);
      }
    }
  }

  /**
   * Ends a partition as soon as the leadership ends. The lease is still alive then, so the client
   * itself decides when the next candidate may lead.
   */
  private void healAtEnd(Application application, Leadership leadership) {
    if (leadership.isHeld() && run.isWorking()) {
      run.after(Duration.ofMillis(10), () -> healAtEnd(application, leadership));
    } else {
      application.process.links().forEach(run.injector::healLink);
    }
  }

  private KeyValue keyAtFront(String value, long token, long since) {
    return run.history.since(since).stream()
        .flatMap(
            epoch ->
                LongStream.rangeClosed(token, epoch.revision())
                    .boxed()
                    .flatMap(revision -> queue(epoch, revision).limit(1)))
        .filter(kv -> kv.createRevision().value() == token && kv.value().utf8().equals(value))
        .findFirst()
        .orElseThrow(() -> new AssertionError(value + " leads, but was never at the front"));
  }

  private static Stream<KeyValue> queue(Epoch epoch, long revision) {
    return epoch.range(KEYS, revision).stream()
        .sorted(Comparator.comparing(KeyValue::createRevision));
  }

  /** A leader whose key a fault has taken away notices that only later. */
  private boolean counts(RunningTask task) {
    return task.leadership().isHeld()
        && !run.faults.wasTaken(task.key())
        && !run.history.wasRestoredSince(task.since());
  }

  @Override
  public List<?> outdated() {
    Epoch store = run.history.current();
    List<String> queued = queue(store, store.revision()).map(kv -> kv.value().utf8()).toList();
    open.values().removeIf(each -> each.application().isClosed() && !each.campaign().isRunning());
    boolean isSettled =
        queued.stream().sorted().toList().equals(List.copyOf(open.keySet()))
            && queued.stream().limit(1).toList().equals(List.copyOf(tasks.keySet()));
    return isSettled
        ? overlap.unnotified()
        : List.of("of %s, %s stand and %s lead".formatted(open.keySet(), queued, tasks.keySet()));
  }

  @Override
  public void close() {
    open.values().forEach(each -> each.campaign().close());
  }

  @Override
  public List<?> leftovers() {
    return run.history.current().range(KEYS);
  }
}
