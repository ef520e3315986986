package dev.rondo.etcd.integration.jetcd.faults.program;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The actors that meet one fault. */
final class ProgramRound {
  private static final int CALLERS = 24;

  private final Notebook notebook;

  /** Each actor with the end of its latest step. */
  private final Map<Actor, CompletableFuture<Void>> actors = new LinkedHashMap<>();

  /**
   * Creates the actors.
   *
   * @param burst how many puts to start at once in {@link RoundStep#DURING}
   */
  ProgramRound(Stage stage, long seed, int burst) {
    notebook = stage.notebook();
    WatchedMirror mirror = new WatchedMirror(stage);
    add(mirror);
    if (burst > 0) {
      add(new BulkLoader(stage, mirror, burst));
    }
    Random random = new Random(seed);
    for (int caller = 0; caller < CALLERS; caller++) {
      add(new RandomCaller(stage, "caller " + caller, random.nextLong()));
    }
    for (RegisteredWorker.Cue cue : RegisteredWorker.Cue.values()) {
      add(new RegisteredWorker(stage, RegisteredWorker.SHORT_LEASE, cue));
    }
    add(new RegisteredWorker(stage, RegisteredWorker.LONG_LEASE, RegisteredWorker.Cue.ON_ERROR));
    for (Contenders.Prize prize : Contenders.Prize.values()) {
      add(new Contenders(stage, prize, RoundStep.DURING));
      add(new Contenders(stage, prize, RoundStep.AFTER));
    }
    add(new ImpatientLocker(stage));
    add(new ElectionWatcher(stage));
  }

  private void add(Actor actor) {
    actors.put(actor, CompletableFuture.completedFuture(null));
  }

  /** Lets each actor take a step as soon as it has finished the one before. */
  void start(RoundStep step) {
    notebook.begin(step);
    actors.replaceAll(
        (actor, before) -> before.thenCompose(none -> Stage.spawn(() -> actor.take(step))));
  }

  /** Waits for the actors, and returns those that have not finished their steps. */
  List<String> finish(Duration limit) {
    CompletableFuture.allOf(actors.values().toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, limit.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    return actors.entrySet().stream()
        .filter(actor -> !actor.getValue().isDone())
        .map(actor -> actor.getKey().getClass().getSimpleName())
        .toList();
  }

  /** Ends the round, and returns its notes. */
  List<Note> end() {
    List<Note> notes = notebook.notes();
    actors.replaceAll((actor, last) -> last.thenRun(actor::leave));
    return notes;
  }
}
