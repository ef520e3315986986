package dev.rondo.etcd.balancer.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.runtime.CallObservers;
import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.balancer.observer.CallStart;
import dev.rondo.etcd.testing.FakeTime;
import dev.rondo.etcd.testing.races.Races;
import dev.rondo.etcd.testing.run.FullRun;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Test;

/**
 * Tests races between the ways to complete an {@link OperationFuture}. Whichever thread wins, no
 * step is left running, an undelivered result is released, and observers are notified of the end
 * exactly once.
 */
@FullRun.Heavy
public class OperationFutureRacesTest {
  private final EtcdException closed =
      EtcdException.of(Code.CANCELLED, WriteOutcome.NOT_APPLIED, "lock", "closed", null);

  private final OperationFuture<String> future =
      new OperationFuture<>("lock", WriteOutcome.NOT_APPLIED, null, Runnable::run);
  private final AtomicInteger observedEnds = new AtomicInteger();
  private final ObservedCall observed;
  private volatile CompletableFuture<String> step;
  private volatile boolean isObserved;
  private volatile boolean isReleased;
  private volatile boolean isInterrupted;

  public OperationFutureRacesTest() {
    var time = new FakeTime();
    var observers = new CallObservers(new ExecutorScheduler(time, () -> 0, () -> 0));
    observers.add(start -> end -> observedEnds.incrementAndGet());
    observed = observers.start(new CallStart("lock", false));
    future.onAbandoned(() -> isReleased = true);
  }

  @Test
  void aStepThatStartsWhileTheCallerCancelsIsCancelled() {
    Races.explore(getClass(), 100, "startStep", "cancel");
  }

  @Test
  void aResultIsEitherDeliveredOrReleased() {
    Races.explore(getClass(), 300, "succeed", "cancel", "abort");
  }

  @Test
  void aResultThatArrivesWithAnInterruptIsReleased() {
    Races.explore(getClass(), 100, "succeed", "interrupt");
  }

  @Test
  void anOperationThatEndsWhileItsObservationStartsIsReportedOnce() {
    Races.explore(getClass(), 400, "observe", "succeed");
    Races.explore(getClass(), 300, "observe", "abort");
  }

  public void startStep() {
    step = future.step(new CompletableFuture<>());
  }

  public void succeed() {
    future.end("result", null);
  }

  public void abort() {
    future.abort(() -> closed);
  }

  public void cancel() {
    future.cancel(false);
  }

  public void interrupt() {
    isInterrupted = true;
    future.cancel(true);
    var unused = future.abandoned(Code.CANCELLED, "interrupted", new InterruptedException());
  }

  public void observe() {
    isObserved = true;
    var unused = OperationFuture.observed(observed, () -> future);
  }

  @Validate
  public void validate() {
    assertTrue(future.isDone(), "the future has ended");
    assertTrue(step == null || step.isCancelled(), "no step is left running");
    assertEquals(future.isCompletedExceptionally() || isInterrupted, isReleased, "released");
    assertEquals(isObserved ? 1 : 0, observedEnds.get(), "observed ends");
  }
}
