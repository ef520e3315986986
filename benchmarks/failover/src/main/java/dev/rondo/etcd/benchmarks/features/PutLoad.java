package dev.rondo.etcd.benchmarks.features;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;

/** A client that keeps a number of puts in flight. Used by one thread. */
final class PutLoad implements AutoCloseable {
  static final int VALUE_BYTES = 100;

  private static final int KEYS = 1_000;
  private static final Bytes VALUE = Bytes.utf8("v".repeat(VALUE_BYTES));

  private final TrafficCounter traffic = new TrafficCounter();
  private final Etcd etcd;
  private final BiFunction<AsyncKvClient, Bytes, CompletableFuture<?>> put;
  private long puts;

  /** Returns a client that puts one key with each call. */
  static PutLoad of(ConnectionBuilder<Etcd> builder) {
    return new PutLoad(builder, (kv, key) -> kv.put(key, VALUE));
  }

  /**
   * Returns a client that adds a second, empty put: the least that any mark of a write can cost.
   */
  static PutLoad withSecondPut(ConnectionBuilder<Etcd> builder) {
    return new PutLoad(
        builder, (kv, key) -> kv.txn(Txn.of(Op.put(key, VALUE), Op.put("mark", ""))));
  }

  private PutLoad(
      ConnectionBuilder<Etcd> builder, BiFunction<AsyncKvClient, Bytes, CompletableFuture<?>> put) {
    this.put = put;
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
          put.apply(etcd.kv().async(), Bytes.utf8("put/" + puts++ % KEYS))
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

  /** Returns the {@linkplain TrafficCounter#cell cell} for the puts since the last reset. */
  String trafficCell() {
    return traffic.cell(puts);
  }

  @Override
  public void close() {
    etcd.close();
  }
}
