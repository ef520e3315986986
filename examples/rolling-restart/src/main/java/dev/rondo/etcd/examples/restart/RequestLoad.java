package dev.rondo.etcd.examples.restart;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Sends 200 requests a second, without waiting for earlier ones and without retries. */
final class RequestLoad implements AutoCloseable {
  private final String name;
  private final Supplier<String> request;
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private final ExecutorService senders = Executors.newFixedThreadPool(16);
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong answered = new AtomicLong();
  private final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
  private final Map<String, Long> lastChosen = new ConcurrentHashMap<>();
  private final Map<String, CompletableFuture<Void>> firstAnswers = new ConcurrentHashMap<>();

  /**
   * Starts the load.
   *
   * @param request returns the name of the instance that has answered
   */
  RequestLoad(String name, Supplier<String> request) {
    this.name = name;
    this.request = request;
    var unused =
        clock.scheduleAtFixedRate(() -> senders.execute(this::send), 0, 5, TimeUnit.MILLISECONDS);
  }

  private void send() {
    long start = System.nanoTime();
    sent.incrementAndGet();
    try {
      String instance = request.get();
      answered.incrementAndGet();
      lastChosen.merge(instance, start, Math::max);
      firstAnswerOf(instance).complete(null);
    } catch (RuntimeException e) {
      failures.add(e);
    }
  }

  CompletableFuture<Void> firstAnswerOf(String instance) {
    return firstAnswers.computeIfAbsent(instance, unused -> new CompletableFuture<>());
  }

  /**
   * Returns for how long after a reading of {@link System#nanoTime} requests were still sent to an
   * instance.
   */
  Duration chosenAfter(long nanoTime, String instance) {
    return Duration.ofNanos(Math.max(0, lastChosen.getOrDefault(instance, nanoTime) - nanoTime));
  }

  String name() {
    return name;
  }

  /** Returns how many requests have failed, or are still in flight. */
  long unanswered() {
    return sent.get() - answered.get();
  }

  @Override
  public void close() {
    try {
      for (ExecutorService executor : List.of(clock, senders)) {
        executor.shutdown();
        executor.awaitTermination(30, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public String toString() {
    return "%s: %d requests, %d failed%s"
        .formatted(
            name,
            sent.get(),
            unanswered(),
            failures.isEmpty() ? "" : ", the first with " + failures.peek());
  }
}
