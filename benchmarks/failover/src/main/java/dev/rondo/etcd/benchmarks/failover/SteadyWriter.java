package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.faults.ClientGroup;
import dev.rondo.etcd.kv.KvClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Counts up in a watched key. It makes one write at a time, so that the events have a known order.
 */
final class SteadyWriter implements AutoCloseable {

  private final List<Long> writes = new CopyOnWriteArrayList<>(); // when each began
  private final FutureTask<List<Long>> task;
  private volatile boolean isStopping;

  private SteadyWriter(KvClient kv, int valueBytes, Duration pause) {
    this.task = new FutureTask<>(() -> write(kv, valueBytes, pause));
  }

  static SteadyWriter start(KvClient kv, int valueBytes, Duration pause) {
    SteadyWriter writer = new SteadyWriter(kv, valueBytes, pause);
    new Thread(writer.task, "steady-writer").start();
    return writer;
  }

  private List<Long> write(KvClient kv, int valueBytes, Duration pause)
      throws InterruptedException {
    while (!isStopping) {
      String value = ("%-" + valueBytes + "s").formatted(writes.size());
      writes.add(System.nanoTime());
      kv.put(ClientGroup.sharedKey(valueBytes), value);
      Thread.sleep(pause.toMillis());
    }
    return writes;
  }

  /** Returns the value of the next write. */
  int next() {
    return writes.size();
  }

  /**
   * Stops, and returns when each write began.
   *
   * @throws IllegalStateException if a write has failed
   */
  List<Long> stop() throws InterruptedException {
    close();
    try {
      return task.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the watched key was not written: " + e.getCause(), e);
    }
  }

  @Override
  public void close() {
    isStopping = true;
  }
}
