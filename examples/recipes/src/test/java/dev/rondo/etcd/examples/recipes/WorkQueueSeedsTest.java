package dev.rondo.etcd.examples.recipes;

import static dev.rondo.etcd.examples.recipes.WorkQueue.FAILED;
import static dev.rondo.etcd.examples.recipes.WorkQueue.MAX_ATTEMPTS;
import static dev.rondo.etcd.examples.recipes.WorkQueue.WAITING;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.examples.recipes.SimulatedWorkers.Worker;
import dev.rondo.etcd.examples.recipes.WorkQueue.Handler;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.Epoch;
import dev.rondo.etcd.testing.Slow;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/** Runs {@link WorkQueue} in the simulation, while workers and members of etcd stall and die. */
@Slow
class WorkQueueSeedsTest {
  private static final int JOBS = 60;
  private static final String THROWS = "throws";
  private static final String CRASHES = "crashes its worker";

  @Test
  void noJobIsLostAndBadJobsAreSetAside() {
    SimulatedWorkers.forEachSeed(
        seed ->
            run(seed, (worker, job) -> new WorkQueue(worker.etcd, worker.name, job)::doNextJob));
  }

  @Test
  void theCheckFindsAQueueThatRemovesAJobBeforeTheWork() {
    assertThatThrownBy(() -> run(1, (worker, handler) -> () -> takeAndWork(worker, handler)))
        .hasMessageContaining("is lost");
  }

  private static boolean takeAndWork(Worker worker, Handler handler) throws Exception {
    try {
      for (KeyValue job : worker.etcd.kv().get(KeyRange.prefix(WAITING)).kvs()) {
        worker.etcd.kv().delete(job.key());
        handler.handle(job.key().from(WAITING.length()).utf8(), job.value());
      }
    } catch (EtcdException e) {
      // tried again in the next round
    }
    return false;
  }

  private static void run(long seed, BiFunction<Worker, Handler, Callable<Boolean>> recipe) {
    try (SimulatedWorkers workers = new SimulatedWorkers(seed)) {
      Set<String> done = new HashSet<>(); // each id with its value
      Set<String> submitted = new HashSet<>();
      workers.riskOfWork = 0.02;
      workers.cluster.history().onCommit(entry -> checkRemovals(workers, entry, done));
      produce(workers, submitted);

      workers.runUnderFaults(worker -> recipe.apply(worker, handler(worker, done)));
      workers.cluster.runUntil(
          "the queue is empty",
          () -> submitted.size() == JOBS && workers.store().range(WAITING).isEmpty());

      Set<String> failed = new HashSet<>();
      workers.store().range(FAILED).forEach(job -> failed.add(text(job, FAILED)));
      assertThat(submitted).allMatch(job -> done.contains(job) || failed.contains(job));
      assertThat(workers.store().range(WorkQueue.ATTEMPTS)).isEmpty();
      assertThat(failed).contains("0=" + THROWS, "1=" + CRASHES);
    }
  }

  private static Handler handler(Worker worker, Set<String> done) {
    return (id, job) -> {
      worker.work();
      switch (job.utf8()) {
        case THROWS -> throw new IOException("a bad job");
        case CRASHES -> worker.crash();
        default -> done.add(id + "=" + job.utf8());
      }
    };
  }

  /** A job leaves the queue only when it is done, or is kept as failed after all its attempts. */
  private static void checkRemovals(SimulatedWorkers workers, Epoch.Entry entry, Set<String> done) {
    for (Epoch.KeyChange change : entry.changes()) {
      if (change.key().startsWith(WAITING) && change.kv().isEmpty()) {
        KeyValue last = workers.store().get(change.key(), entry.revision() - 1).orElseThrow();
        String job = text(last, WAITING);
        Optional<KeyValue> kept = workers.store().get(change.key().replace(WAITING, FAILED));
        boolean isSetAside =
            last.version() == 1 + MAX_ATTEMPTS
                && kept.map(failed -> text(failed, FAILED)).equals(Optional.of(job));
        workers.require(done.contains(job) || isSetAside, "the job " + job + " is lost");
      }
    }
  }

  private static String text(KeyValue job, String prefix) {
    return job.key().from(prefix.length()).utf8() + "=" + job.value().utf8();
  }

  /** Adds jobs throughout the faults, each until etcd has confirmed it. */
  private static void produce(SimulatedWorkers workers, Set<String> submitted) {
    SimulatedProcess producer = workers.cluster.newProcess();
    AsyncKvClient kv = workers.connect(producer).kv().async();
    for (int id = 0; id < JOBS; id++) {
      String name = Integer.toString(id);
      String value = id < 2 ? List.of(THROWS, CRASHES).get(id) : "job-" + id;
      long time = workers.loop.random().nextLong(SimulatedWorkers.TIME_OF_FAULTS.toMillis());
      producer.after(ofMillis(time), () -> submit(producer, kv, name, value, submitted));
    }
  }

  private static void submit(
      SimulatedProcess producer, AsyncKvClient kv, String id, String value, Set<String> submitted) {
    var unused =
        kv.putIfAbsent(WAITING + id, value)
            .whenComplete(
                (result, failure) -> {
                  if (failure == null) {
                    submitted.add(id + "=" + value);
                  } else {
                    producer.after(ofSeconds(1), () -> submit(producer, kv, id, value, submitted));
                  }
                });
  }
}
