package dev.rondo.etcd.benchmarks.front;

import static dev.rondo.etcd.testing.Patience.PATIENCE;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.Polling;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;

/** A client that writes and reads values of one size at fixed rates, and watches them. */
final class SizedLoad implements AutoCloseable {
  private static final int MOST_READS_PER_SECOND = 10;

  /** The longest waits in seconds, and the numbers of failed calls. */
  record SizeFigures(double read, double write, double event, int failedReads, int failedWrites) {}

  private final Etcd etcd;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final CallSeries reads = new CallSeries();
  private final CallSeries writes = new CallSeries();
  private final Map<Revision, Long> writeStarts = new ConcurrentHashMap<>(); // of successful ones
  private final Map<Revision, Long> eventArrivals = new ConcurrentHashMap<>();
  private volatile boolean isMeasuring;

  SizedLoad(List<String> endpoints, int bytes, int writesPerSecond) {
    String key = "size/" + bytes;
    Bytes value = Bytes.utf8("x".repeat(bytes));
    etcd = Etcd.builder().endpoints(endpoints).build();
    etcd.kv().watch(KeyRange.key(key), batch -> batch.events().forEach(this::record));
    repeat(writesPerSecond, () -> write(Bytes.utf8(key), value));
    repeat(
        Math.min(writesPerSecond, MOST_READS_PER_SECOND),
        () -> reads.add(System.nanoTime(), etcd.kv().async().get(key)));
  }

  private void repeat(int perSecond, Runnable call) {
    var unused = timer.scheduleAtFixedRate(call, 0, 1_000_000 / perSecond, TimeUnit.MICROSECONDS);
  }

  private void write(Bytes key, Bytes value) {
    long start = System.nanoTime();
    writes.add(
        start,
        etcd.kv()
            .async()
            .put(key, value)
            .thenAccept(
                put -> {
                  if (isMeasuring) {
                    writeStarts.put(put.header().revision(), start);
                  }
                }));
  }

  private void record(WatchEvent event) {
    if (event instanceof WatchEvent.Put put) {
      eventArrivals.put(put.kv().modRevision(), System.nanoTime());
    }
  }

  /** Counts the calls that end from now on. */
  void startMeasuring() {
    isMeasuring = true;
  }

  /** Stops calling, and waits for the calls and events that are under way. */
  SizeFigures finish() {
    timer.shutdown();
    Polling.await(
        "the last calls",
        PATIENCE,
        () -> timer.isTerminated() && reads.hasEnded() && writes.hasEnded());
    Polling.await(
        "an event for each write",
        PATIENCE,
        () -> eventArrivals.keySet().containsAll(writeStarts.keySet()));
    long event =
        eventArrivals.entrySet().stream()
            .mapToLong(
                each -> each.getValue() - writeStarts.getOrDefault(each.getKey(), each.getValue()))
            .max()
            .orElseThrow();
    return new SizeFigures(
        reads.longest.get() / 1e9,
        writes.longest.get() / 1e9,
        event / 1e9,
        reads.failed.get(),
        writes.failed.get());
  }

  @Override
  public void close() {
    timer.shutdownNow();
    etcd.close();
  }

  private final class CallSeries {
    private final LongAccumulator longest = new LongAccumulator(Math::max, 0);
    private final AtomicInteger failed = new AtomicInteger();
    private final AtomicInteger inFlight = new AtomicInteger();

    void add(long start, CompletableFuture<?> call) {
      inFlight.incrementAndGet();
      var unused =
          call.whenComplete(
              (result, failure) -> {
                if (isMeasuring) {
                  longest.accumulate(System.nanoTime() - start);
                  failed.addAndGet(failure == null ? 0 : 1);
                }
                inFlight.decrementAndGet();
              });
    }

    boolean hasEnded() {
      return inFlight.get() == 0;
    }
  }
}
