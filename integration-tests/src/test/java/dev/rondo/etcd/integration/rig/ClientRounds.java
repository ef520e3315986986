package dev.rondo.etcd.integration.rig;

import dev.rondo.etcd.testing.Polling;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Runs clients concurrently, in rounds: each makes a few steps and waits for the others. So none
 * starves, and tests can wait for progress instead of time. The first failure ends the rounds.
 */
public final class ClientRounds implements AutoCloseable {
  private static final Duration LONG_WAIT = Duration.ofMinutes(2);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger rounds = new AtomicInteger();
  private final CompletableFuture<Void> running;
  private volatile boolean isStopping;

  public ClientRounds(List<Runnable> clients, int steps) {
    running = CompletableFuture.runAsync(() -> run(clients, steps), threads);
  }

  private void run(List<Runnable> clients, int steps) {
    do {
      CompletableFuture.allOf(
              clients.stream()
                  .map(client -> start(client, steps))
                  .toArray(CompletableFuture<?>[]::new))
          .join();
      rounds.incrementAndGet();
    } while (!isStopping);
  }

  private CompletableFuture<Void> start(Runnable client, int steps) {
    return CompletableFuture.runAsync(
        () -> IntStream.range(0, steps).forEach(step -> client.run()), threads);
  }

  /** Waits until this many rounds have ended, of which the first is the current one. */
  public void awaitRounds(int count) {
    int wanted = rounds.get() + count;
    Polling.await(
        "a round", LONG_WAIT.multipliedBy(count), () -> rounds.get() >= wanted || running.isDone());
  }

  /** Begins no further round. */
  void stop() {
    isStopping = true;
  }

  /** Ends after the current or the first round, and throws if a client has failed. */
  @Override
  public void close() {
    stop();
    try {
      running.join();
    } finally {
      threads.shutdownNow();
    }
  }
}
