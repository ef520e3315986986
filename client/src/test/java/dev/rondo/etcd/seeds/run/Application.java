package dev.rondo.etcd.seeds;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A process with a client. It makes the calls of the workloads, and checks what all have in common.
 */
final class Application {
  /** How much later than its deadline a call may end: the time for a few hand-overs. */
  private static final Duration LATENESS = Duration.ofMillis(20);

  /** The failures that faults explain, besides those that say "try again later". */
  private static final Set<Code> EXPLAINED =
      Set.of(Code.SLOT_LOST, Code.LEASE_NOT_FOUND, Code.GUARD_FAILED, Code.RESULT_LOST);

  /** What a caller completes a future with when it gives up. */
  private static final class GivenUp extends RuntimeException {
    private static final long serialVersionUID = 1L;

    GivenUp() {
      super("given up", null, false, false);
    }
  }

  final SimulatedProcess process;
  final Etcd etcd;
  final ObserverChecks observed;
  private final SeededRun run;
  private final EventLoop loop;
  private final boolean isExactlyOnce;
  private final double impatience;
  private int calls;
  private int inFlight;
  private int actors;
  private int pauses;
  private boolean isClosed;

  Application(SeededRun run, boolean isExactlyOnce) {
    this.run = run;
    this.loop = run.loop;
    this.process = run.cluster.newProcess();
    this.isExactlyOnce = isExactlyOnce;
    this.impatience = loop.oneOf(List.of(0.0, 0.05, 0.3));
    PickPolicy policy = loop.oneOf(List.of(PickPolicy.values()));
    boolean isIdempotent = !isExactlyOnce && loop.chance(0.3);
    loop.note(
        process, policy, isExactlyOnce ? "exactlyOnce" : "", isIdempotent ? "idempotent" : "");
    this.etcd =
        process.connect(
            Etcd.builder()
                .policy(policy)
                .calls(
                    settings ->
                        settings
                            .exactlyOnce(isExactlyOnce)
                            .idempotent(isIdempotent)
                            .batching(run.isBatching()))
                .listener(this::onEvent));
    this.observed = new ObserverChecks(run, etcd.connection());
  }

  private void onEvent(ConnectionEvent event) {
    loop.note(process, event);
    run.reach(event.getClass().getSimpleName());
    run.check(!(event instanceof ConnectionEvent.ChannelReplaced), "gRPC has given up its channel");
    run.check(
        !(event instanceof ConnectionEvent.Disconnected)
            || isClosed
            || run.hasReachedAny("kill", "freeze", "cut", "block", "disturb", "restore", "twin"),
        "an endpoint was dropped that has always responded: %s",
        event);
  }

  /** Returns a timeout for a call: mostly long enough for an election, and sometimes not. */
  Duration drawTimeout() {
    return loop.chance(0.2) ? loop.millis(2, 1_000) : loop.millis(1_000, 12_000);
  }

  /** Returns a client whose writes must be applied at most once. */
  AsyncKvClient kv(Duration timeout) {
    return etcd.kv().async().with(settings -> settings.timeout(timeout).idempotent(false));
  }

  /** Repeats {@code step}, with a pause after it has run its argument, while the workloads run. */
  void repeat(Consumer<Runnable> step) {
    actors++;
    repeat(step, (double) loop.millis(500, 5_000).toMillis());
  }

  private void repeat(Consumer<Runnable> step, double longestPause) {
    process.after(
        loop.millis(1, longestPause),
        () -> {
          if (run.isWorking() && !isClosed) {
            step.accept(() -> repeat(step, longestPause));
          } else {
            actors--;
          }
        });
  }

  /**
   * Makes a call, which the caller may give up at any moment.
   *
   * @param timeout within which it has to end; null if that is not promised
   */
  <T> void call(
      String what,
      @Nullable Duration timeout,
      Supplier<CompletableFuture<T>> call,
      Consumer<Ending<T>> then) {
    String name = process + " call " + ++calls;
    long start = loop.now();
    int pausesBefore = pauses;
    loop.note(name, what, timeout == null ? "" : timeout);
    inFlight++;
    run.callBegins();
    CompletableFuture<T> future = observed.call(name, call);
    if (loop.chance(impatience)) {
      process.after(loop.millis(0.01, 30), () -> giveUp(future));
    }
    var unused =
        future.whenComplete(
            (result, failure) -> {
              inFlight--;
              Duration took = Duration.ofNanos(loop.now() - start);
              run.check(
                  timeout == null
                      || pauses != pausesBefore
                      || took.compareTo(timeout.plus(LATENESS)) <= 0,
                  "%s took %s with a timeout of %s",
                  name,
                  took,
                  timeout);
              ended(name, failure);
              try {
                then.accept(new Ending<>(start, result, failure));
              } catch (RuntimeException e) { // which the future would swallow
                loop.fail(e);
              }
            });
  }

  private void giveUp(CompletableFuture<?> future) {
    if (loop.chance(0.5)) {
      future.cancel(true);
    } else {
      future.completeExceptionally(new GivenUp()); // as orTimeout does
    }
  }

  private void ended(String name, @Nullable Throwable failure) {
    if (failure instanceof EtcdException known) {
      loop.note(name, "fails:", known.code(), known.outcome(), known.getMessage());
      run.reach(known.code() + " " + known.outcome());
      boolean isExplained =
          known.code().category() == Code.Category.RETRY_LATER
              || EXPLAINED.contains(known.code())
              || isClosed;
      run.check(isExplained, "no fault explains %s", known);
    } else if (failure == null) {
      loop.note(name, "succeeds");
    } else if (failure instanceof GivenUp || failure instanceof CancellationException) {
      loop.note(name, "is given up");
    } else {
      loop.fail(failure);
    }
  }

  /**
   * Checks that a call which can be retried has not failed for a passing reason while it had time.
   */
  void checkPersisted(Ending<?> ending, Duration timeout) {
    boolean isEarly = loop.now() - ending.start() < timeout.toNanos();
    run.check(
        !(isEarly && ending.failure() instanceof EtcdException known && known.code().isTransient()),
        "a call has not used its time of %s: %s",
        timeout,
        ending.failure());
  }

  /** Checks that a call has not failed without a fault, unless it had hardly any time. */
  void checkCalm(Ending<?> ending, Duration timeout) {
    boolean isExplained = !run.isCalm() || timeout.toMillis() < 100;
    run.check(
        isExplained || !(ending.failure() instanceof EtcdException),
        "a call has failed without a fault: %s",
        ending.failure());
  }

  boolean isExactlyOnce() {
    return isExactlyOnce;
  }

  void pause() {
    pauses++;
    process.pause();
  }

  boolean isBusy() {
    return actors > 0 || inFlight > 0;
  }

  /** Writes and reads, with time enough for an election and for connecting again. */
  void checkRecovered() {
    if (!isClosed) {
      KvClient kv =
          etcd.kv().with(settings -> settings.timeout(Duration.ofSeconds(20)).idempotent(true));
      kv.put("recovered", process.toString());
      kv.get("recovered");
    }
  }

  void close() {
    loop.note(process, "closes its client");
    isClosed = true;
    etcd.close();
  }

  boolean isClosed() {
    return isClosed;
  }

  boolean isConnected() {
    return process.links().stream().anyMatch(link -> link.connections() > 0);
  }

  @Override
  public String toString() {
    return process.toString();
  }
}
