package dev.rondo.etcd.testing.etcd;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Freezes and resumes an etcd in turn, on a thread of its own, until it is closed. */
final class Throttle implements AutoCloseable {
  private final CountDownLatch closing = new CountDownLatch(1);
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final EtcdRunner runner;
  private final long runningNanos;
  private final long periodNanos;

  private Throttle(EtcdRunner runner, Duration running, Duration period) {
    this.runner = runner;
    this.runningNanos = running.toNanos();
    this.periodNanos = period.toNanos();
  }

  /** Returns once etcd is frozen for the first time. */
  static Throttle start(String name, EtcdRunner runner, Duration running, Duration period) {
    if (running.isNegative() || running.isZero() || running.compareTo(period) >= 0) {
      throw new IllegalArgumentException(
          "running must be positive and less than " + period + ", was " + running);
    }
    var throttle = new Throttle(runner, running, period);
    runner.pause();
    var thread = new Thread(throttle::run, "throttle-" + name);
    thread.setDaemon(true);
    thread.start();
    return throttle;
  }

  private void run() {
    try {
      // Each wait counts from the last signal, so that a late thread skips neither part.
      while (!closing.await(periodNanos - runningNanos, TimeUnit.NANOSECONDS)) {
        runner.resume();
        if (!closing.await(runningNanos, TimeUnit.NANOSECONDS)) {
          runner.pause();
        }
      }
      runner.resume();
      ended.complete(null);
    } catch (InterruptedException | RuntimeException e) {
      ended.completeExceptionally(e);
    }
  }

  /** Returns once etcd runs again. Fails if it could not be frozen or resumed in the meantime. */
  @Override
  public void close() {
    closing.countDown();
    ended.join();
  }
}
