package dev.rondo.etcd.balancer.internal.time;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.internal.units.DurationText;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The application's codec as one cache uses it: on the scheduler's pool, one value at a time.
 * Reports a codec that blocks.
 *
 * <p>While a class is initialized, its lambdas block all other threads. So if a static initializer
 * opens the cache, a spare thread tries the codec on the first value. Until that trial returns,
 * values are left to the initializer, which decodes them {@linkplain #helpUntil while it waits}.
 * Other callers never decode, so their deadlines do not depend on the codec.
 */
public final class BackgroundCodec<T> implements Codec<T> {
  private static final Logger log = LoggerFactory.getLogger(BackgroundCodec.class);

  private final Codec<T> codec;
  private final KeyRange range;
  private final Scheduler scheduler;
  private final Duration warnAfter;
  private final AtomicReference<@Nullable Runnable> pending = new AtomicReference<>();
  private final Semaphore wakeUps = new Semaphore(0); // of the initializer
  private volatile @Nullable Thread initializer; // null once the trial has returned
  private volatile @Nullable Thread decoding;
  private boolean hasTrial; // used by decode only

  /** Wraps the codec of a range. To be called by the thread that opens the cache. */
  public BackgroundCodec(Codec<T> codec, KeyRange range, Scheduler scheduler, Duration warnAfter) {
    this.codec = codec;
    this.range = range;
    this.scheduler = scheduler;
    this.warnAfter = warnAfter;
    this.initializer = isInStaticInitializer() ? Thread.currentThread() : null;
  }

  private static boolean isInStaticInitializer() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("<clinit>")));
  }

  @Override
  public Bytes encode(T value) {
    return codec.encode(value);
  }

  @Override
  public T decode(Bytes bytes) {
    return initializer == null ? decodeHere(bytes) : decodeDuringTrial(bytes);
  }

  private T decodeHere(Bytes bytes) {
    Thread thread = Thread.currentThread();
    Timer warning = scheduler.after(warnAfter, () -> warn(thread));
    decoding = thread;
    try {
      return codec.decode(bytes);
    } finally {
      decoding = null;
      warning.cancel();
    }
  }

  private T decodeDuringTrial(Bytes bytes) {
    var value = CompletableFuture.supplyAsync(() -> decodeHere(bytes), pending::set);
    wakeUps.release();
    if (!hasTrial) {
      hasTrial = true;
      var unused =
          CompletableFuture.supplyAsync(() -> decodeHere(bytes), scheduler::executeBlocking)
              .whenComplete((ignored, failure) -> endTrial());
    } else if (initializer == null) { // the trial has just ended, and may have missed this value
      runPending();
    }
    try {
      return value.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException thrown ? thrown : e;
    }
  }

  private void endTrial() {
    initializer = null;
    runPending();
  }

  private void runPending() {
    Runnable task = pending.getAndSet(null);
    if (task != null) {
      task.run();
    }
  }

  /**
   * Lets the static initializer that has opened the cache decode values until {@code awaited} is
   * done. Other callers return at once. An interrupt ends the wait, and stays set.
   *
   * @return what is left of the timeout
   */
  public Duration helpUntil(CompletableFuture<?> awaited, Duration timeout) {
    if (!Thread.currentThread().equals(initializer)) {
      return timeout;
    }
    var unused = awaited.whenComplete((result, failure) -> wakeUps.release());
    long start = scheduler.nanoTime();
    Duration left = timeout;
    try {
      while (!awaited.isDone() && !left.isNegative()) {
        if (wakeUps.tryAcquire(Timer.nanos(left), TimeUnit.NANOSECONDS)) {
          runPending();
        }
        left = timeout.minus(scheduler.since(start));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Durations.max(left, Duration.ZERO);
  }

  /** Returns the description of a timeout, followed by where the codec is if it is running. */
  public String explain(String timeout) {
    return Stream.ofNullable(decoding)
        .flatMap(thread -> Stream.of(thread.getStackTrace()))
        .filter(frame -> !frame.getClassName().matches("(javax?|jdk|sun)\\..*"))
        .findFirst()
        .map(frame -> timeout + "; the codec has not returned, and is at " + frame)
        .orElse(timeout);
  }

  private void warn(Thread thread) {
    Throwable stack = new Throwable("the stack of " + thread.getName());
    stack.setStackTrace(thread.getStackTrace());
    log.warn(
        "the codec for {} has not returned within {}, and all later changes wait for it; move"
            + " blocking work out of the codec",
        range,
        DurationText.of(warnAfter),
        stack);
  }
}
