package dev.rondo.etcd.simulation;

import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.simulation.loop.EventLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * A thread for code that blocks without an end, or is interrupted, as a campaign does. It takes
 * turns with the event loop: only one of the two runs at a time, so a seed still repeats exactly.
 */
public final class ApplicationThread extends Thread {
  private final EventLoop loop;
  private final SimulatedProcess process;
  private final Runnable code;
  private final Semaphore ownTurn = new Semaphore(0);
  private final Semaphore loopsTurn = new Semaphore(0);
  private CompletableFuture<Boolean> wakeUp = new CompletableFuture<>();

  private ApplicationThread(EventLoop loop, SimulatedProcess process, Runnable code) {
    this.loop = loop;
    this.process = process;
    this.code = code;
    setDaemon(true); // it is left waiting if the simulation fails
  }

  /** Returns an executor that starts such a thread for each task. */
  public static Executor executor(EventLoop loop, SimulatedProcess process) {
    return code -> {
      ApplicationThread thread = new ApplicationThread(loop, process, code);
      thread.start();
      thread.giveTurn();
    };
  }

  private void giveTurn() {
    process.after(
        Duration.ZERO,
        () -> {
          ownTurn.release();
          loopsTurn.acquireUninterruptibly();
        });
  }

  @Override
  public void run() {
    ownTurn.acquireUninterruptibly();
    try {
      code.run();
    } catch (RuntimeException | Error e) {
      loop.fail(e);
    } finally {
      loopsTurn.release();
    }
  }

  void await(CompletableFuture<?> future, Duration timeout) throws InterruptedException {
    if (future.isDone()) {
      return;
    }
    CompletableFuture<Boolean> next = new CompletableFuture<>();
    wakeUp = next;
    CompletableFuture<?> unused = next.thenRun(this::giveTurn);
    unused = future.whenComplete((result, failure) -> next.complete(true));
    process.after(Duration.ofNanos(Timer.nanos(timeout)), () -> next.complete(true));
    loopsTurn.release();
    ownTurn.acquireUninterruptibly();
    if (!future.isDone() && Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  @Override
  public void interrupt() {
    super.interrupt();
    wakeUp.complete(true);
  }
}
