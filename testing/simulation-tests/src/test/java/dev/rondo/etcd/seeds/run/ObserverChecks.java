package dev.rondo.etcd.seeds.run;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.simulation.RecordingObserver;
import dev.rondo.etcd.simulation.RecordingObserver.RecordedObservation;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that an observer sees of each call what its caller sees. */
public final class ObserverChecks {
  private final RunContext run;
  private final RecordingObserver observer = new RecordingObserver();

  ObserverChecks(RunContext run, Connection connection) {
    this.run = run;
    if (run.isObserved()) {
      connection.addObserver(observer);
    }
  }

  /** Makes a call, and checks its start and its end. */
  <T> CompletableFuture<T> call(String name, Supplier<CompletableFuture<T>> call) {
    int before = observer.foreground().size();
    CompletableFuture<T> future = call.get();
    List<RecordedObservation> started = observer.foreground().stream().skip(before).toList();
    run.check(started.size() <= 1, "%s is observed as several calls: %s", name, started);
    if (!started.isEmpty() && !future.isDone()) {
      var unused = future.whenComplete((result, failure) -> ended(name, started.get(0), failure));
    }
    return future;
  }

  private void ended(String name, RecordedObservation call, @Nullable Throwable failure) {
    if (failure != null && !(failure instanceof EtcdException)) {
      return; // given up by the caller, in its own context
    }
    run.check(
        call.hasEnded() && call.end().failure().equals(Optional.ofNullable(failure)),
        "%s has ended with %s, but is observed as %s",
        name,
        failure,
        call);
    run.check(
        observer.context().equals(Optional.of(call)),
        "the callback of %s has lost its context",
        name);
  }

  /** Returns the calls that have not ended exactly once, background calls included. */
  public Stream<RecordedObservation> unfinished() {
    return observer.all().stream().filter(call -> !call.hasEnded());
  }
}
