package dev.rondo.etcd.benchmarks.front;

import dev.rondo.etcd.benchmarks.faults.ClientGroup;
import dev.rondo.etcd.kv.KvClient;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Counts up in the watched key, about four times a second. */
final class SteadyWriter implements AutoCloseable {
  private static final long PAUSE_MILLIS = 250;

  private final List<Long> writes = new CopyOnWriteArrayList<>(); // when each began
  private final FutureTask<List<Long>> task;
  private volatile boolean isStopping;

  private SteadyWriter(KvClient kv) {
    this.task = new FutureTask<>(() -> write(kv));
  }

  static SteadyWriter start(KvClient kv) {
    SteadyWriter writer = new SteadyWriter(kv);
    new Thread(writer.task, "steady-writer").start();
    return writer;
  }

  private List<Long> write(KvClient kv) throws InterruptedException {
    while (!isStopping) {
      writes.add(System.nanoTime());
      kv.put(ClientGroup.WATCHED_KEY, Integer.toString(writes.size() - 1));
      Thread.sleep(PAUSE_MILLIS);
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
   * @throws ExecutionException if a write has failed
   */
  List<Long> stop() throws ExecutionException, InterruptedException {
    close();
    return task.get();
  }

  @Override
  public void close() {
    isStopping = true;
  }
}
