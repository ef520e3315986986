package dev.rondo.etcd.balancer.internal.runtime;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.KeyRange;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps the application's codec for one cache, which decodes one value at a time on the scheduler's
 * thread pool. The wrapper logs a warning if the codec blocks, and avoids a deadlock if the cache
 * is opened by a static initializer.
 *
 * <p>While a class is being initialized, any other thread that runs one of its lambdas blocks. If
 * the codec consists of such lambdas, the initializer and the pool thread would wait for each
 * other. So if a static initializer opens the cache, a spare thread makes a <em>trial</em>: it
 * decodes the first value, to see whether the codec works on other threads. Until the trial
 * returns, the initializer's thread decodes the values {@linkplain #helpUntil while it waits}.
 * Other callers never decode values themselves, so a blocking codec cannot hold them beyond their
 * deadlines.
 */
public final class BackgroundCodec<T> implements Codec<T> {
  private static final Logger log = LoggerFactory.getLogger(BackgroundCodec.class);

  private final Codec<T> codec;
  private final KeyRange range;
  private final Scheduler scheduler;
  private final Duration warnAfter;
  private final AtomicReference<@Nullable Runnable> pending = new AtomicReference<>();
  private final Semaphore wakeUps = new Semaphore(0); // wakes the initializer's thread
  private final AtomicBoolean hasTimer = new AtomicBoolean();
  private volatile @Nullable Thread initializer; // null once the trial has returned
  private volatile @Nullable Thread decoding;
  private volatile long decodingSince;
  private volatile Runnable onStuckChange = () -> {};
  private boolean hasTrial; // accessed only by decode

  /**
   * Wraps the codec of the cache for {@code range}. Must be called on the thread that opens the
   * cache, in order to detect a static initializer.
   */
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
    decodingSince = scheduler.nanoTime();
    decoding = Thread.currentThread();
    checkAfter(warnAfter);
    try {
      return codec.decode(bytes);
    } finally {
      decoding = null;
      if (isOverdue()) {
        onStuckChange.run();
      }
    }
  }

  /** All values share one timer, because setting a timer takes longer than decoding most values. */
  private void checkAfter(Duration delay) {
    if (hasTimer.compareAndSet(false, true)) {
      var unused = scheduler.after(delay, this::check);
    }
  }

  private void check() {
    hasTimer.set(false);
    Thread thread = decoding;
    if (thread != null && isOverdue()) {
      warn(thread);
    } else if (thread != null) {
      checkAfter(warnAfter.minus(scheduler.since(decodingSince)));
    }
  }

  /** Returns whether the codec has been decoding one value for long enough to cause the warning. */
  public boolean isStuck() {
    return decoding != null && isOverdue();
  }

  private boolean isOverdue() {
    return scheduler.since(decodingSince).compareTo(warnAfter) >= 0;
  }

  /** Sets an action that runs on a pool thread after {@link #isStuck} has changed. */
  public void onStuckChange(Runnable action) {
    onStuckChange = () -> scheduler.executeBlocking(action);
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
   * If the calling thread is the static initializer that opened the cache, decodes values on this
   * thread until {@code awaited} is done or the timeout expires. On any other thread, returns
   * immediately. An interrupt ends the wait, and the interrupt status stays set.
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

  /**
   * Returns the timeout message {@code timeout}. If the codec is running at the moment, the topmost
   * stack frame outside the JDK is appended, to show where the codec is stuck.
   */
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
    onStuckChange.run();
  }
}
