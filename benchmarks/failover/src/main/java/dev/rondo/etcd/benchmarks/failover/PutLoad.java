package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;

/** A client that keeps a number of puts in flight. Used by one thread. */
final class PutLoad implements AutoCloseable {
  static final int VALUE_BYTES = 100;

  private static final int KEYS = 1_000;
  private static final Bytes VALUE = Bytes.utf8("v".repeat(VALUE_BYTES));

  private final TrafficCounter traffic = new TrafficCounter();
  private final Etcd etcd;
  private long puts;

  PutLoad(ConnectionBuilder<Etcd> builder) {
    etcd = builder.grpc(GrpcTuning.builder().interceptor(traffic).build()).build();
  }

  /**
   * Puts for {@code length}, and returns the puts per second.
   *
   * @throws IllegalStateException if a put fails
   */
  double run(int inFlight, Duration length) {
    Semaphore permits = new Semaphore(inFlight);
    AtomicReference<Throwable> failed = new AtomicReference<>();
    long before = puts;
    long start = System.nanoTime();
    do {
      permits.acquireUninterruptibly();
      var unused =
          etcd.kv()
              .async()
              .put(Bytes.utf8("put/" + puts++ % KEYS), VALUE)
              .whenComplete(
                  (result, failure) -> {
                    if (failure != null) {
                      failed.set(failure);
                    }
                    permits.release();
                  });
    } while (System.nanoTime() - start < length.toNanos());
    permits.acquireUninterruptibly(inFlight);
    if (failed.get() != null) {
      throw new IllegalStateException("a put has failed", failed.get());
    }
    return (puts - before) * 1e9 / (System.nanoTime() - start);
  }

  void resetTraffic() {
    traffic.reset();
    puts = 0;
  }

  /** Returns the {@linkplain TrafficCounter#cells cells} for the puts since the last reset. */
  String trafficCells() {
    return traffic.cells(puts);
  }

  @Override
  public void close() {
    etcd.close();
  }
}
