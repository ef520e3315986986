package dev.rondo.etcd.examples.failover;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.kv.KvClient;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;

/** Runs one reader and one writer until they are stopped. */
public final class Traffic {
  /**
   * What happened to the calls of one thread.
   *
   * @param unknown writes that may have been applied or not; only the application can decide what
   *     to do then
   * @param longestPause the longest time without a successful call
   */
  public record Tally(long succeeded, long failed, long unknown, Duration longestPause) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%d succeeded, %d failed, %d of unknown outcome; longest pause %d ms",
          succeeded,
          failed,
          unknown,
          longestPause.toMillis());
    }
  }

  /** Repeats a call. Only its thread writes the counters, and they are read after it has ended. */
  private final class Caller extends Thread {
    private final Runnable call;
    private long succeeded;
    private long unknown;
    private long failed;
    private long lastSuccess = System.nanoTime();
    private long longestPause;

    Caller(String name, Runnable call) {
      super(name);
      setDaemon(true);
      this.call = call;
    }

    @Override
    public void run() {
      while (!stopped) {
        try {
          call.run();
          succeeded++;
          pauseEnds();
        } catch (OutcomeUnknownException e) {
          unknown++;
        } catch (EtcdException e) {
          failed++;
        }
        LockSupport.parkNanos(interval.toNanos());
      }
      pauseEnds();
    }

    private void pauseEnds() {
      long now = System.nanoTime();
      longestPause = Math.max(longestPause, now - lastSuccess);
      lastSuccess = now;
    }

    Tally tally() {
      return new Tally(succeeded, failed, unknown, Duration.ofNanos(longestPause));
    }
  }

  private final Caller reader;
  private final Caller writer;
  private final Duration interval;
  private volatile boolean stopped;

  private Traffic(KvClient kv, Duration interval) {
    this.interval = interval;
    reader = new Caller("reader", () -> kv.get("orders/17"));
    writer = new Caller("writer", () -> kv.put("orders/17", "paid"));
  }

  /** Starts both threads, which call as fast as they can. */
  public static Traffic start(KvClient kv) {
    return start(kv, Duration.ZERO);
  }

  /** Starts both threads, which wait for {@code interval} after each call. */
  static Traffic start(KvClient kv, Duration interval) {
    Traffic traffic = new Traffic(kv, interval);
    traffic.reader.start();
    traffic.writer.start();
    return traffic;
  }

  /** Returns what happened to the reads. Call it after {@link #stop}. */
  public Tally reads() {
    return reader.tally();
  }

  /** Returns what happened to the writes. Call it after {@link #stop}. */
  public Tally writes() {
    return writer.tally();
  }

  /** Stops both threads, and waits for their end. */
  public void stop() {
    stopped = true;
    try {
      reader.join();
      writer.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
