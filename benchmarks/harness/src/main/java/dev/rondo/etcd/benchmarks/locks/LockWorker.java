package dev.rondo.etcd.benchmarks.locks;

import dev.rondo.etcd.benchmarks.LiveHeap;
import dev.rondo.etcd.benchmarks.Worker;
import dev.rondo.etcd.benchmarks.locks.LockTarget.LockContender;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Runs one library in its own process. It accepts the command {@code NAME CONTENDERS MILLIS}: that
 * many threads acquire and release a lock in turn. The measurement begins once each thread has held
 * the lock, and lasts for the given time. The response is the nanoseconds per acquisition, and the
 * bytes of heap per contender.
 */
public final class LockWorker implements Worker.Service {
  /** The system property that gives each contender a client of its own. */
  public static final String OWN_CLIENTS = "benchmark.ownClients";

  private final Callable<LockContender> newContender;
  private final List<LockContender> contenders = new ArrayList<>(); // reused by later commands

  private LockWorker(List<String> endpoints, LockTarget.LockTargetFactory factory)
      throws Exception {
    newContender =
        Boolean.getBoolean(OWN_CLIENTS)
            ? () -> factory.open(endpoints).contender()
            : factory.open(endpoints)::contender;
  }

  /** Serves until standard input ends. The only argument is the endpoints, separated by commas. */
  public static void serve(String[] arguments, LockTarget.LockTargetFactory factory) {
    Logger.getLogger("").setLevel(Level.WARNING);
    Worker.serve(() -> new LockWorker(List.of(arguments[0].split(",", -1)), factory));
  }

  @Override
  public List<String> answer(String command) throws Exception {
    String[] words = command.split(" ", -1);
    int count = Integer.parseInt(words[1]);
    while (contenders.size() < count) {
      contenders.add(newContender.call());
    }
    long heapBefore = LiveHeap.bytes();
    Contention contention = new Contention(words[0], contenders.subList(0, count));
    long nanos = contention.timePerAcquisition(Long.parseLong(words[2]));
    long heap = (LiveHeap.bytes() - heapBefore) / count;
    contention.stop();
    return List.of(nanos + " " + heap);
  }

  /** Threads that acquire and release one lock until they are stopped. */
  private static final class Contention {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> tasks = new ArrayList<>();
    private final AtomicInteger acquisitions = new AtomicInteger();
    private final AtomicBoolean isStopped = new AtomicBoolean();
    private final CountDownLatch firstTurns;

    Contention(String name, List<LockContender> contenders) {
      firstTurns = new CountDownLatch(contenders.size());
      contenders.forEach(contender -> tasks.add(threads.submit(() -> contend(contender, name))));
    }

    private Void contend(LockContender contender, String name) throws Exception {
      try {
        contender.acquireAndRelease(name);
      } finally {
        firstTurns.countDown();
      }
      while (!isStopped.get()) {
        contender.acquireAndRelease(name);
        acquisitions.incrementAndGet();
      }
      return null;
    }

    long timePerAcquisition(long millis) throws InterruptedException {
      firstTurns.await();
      int before = acquisitions.get();
      long start = System.nanoTime();
      Thread.sleep(millis);
      return (System.nanoTime() - start) / Math.max(1, acquisitions.get() - before);
    }

    /** Waits for the threads to finish, and throws if any of them has failed. */
    void stop() throws Exception {
      isStopped.set(true);
      threads.shutdown();
      for (Future<?> task : tasks) {
        task.get();
      }
    }
  }
}
