package dev.rondo.etcd.naming;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Compares directories of 10, 1,000 and 10,000 instances on real etcd. It asserts on counts and
 * bytes, which do not depend on the machine, and prints the times.
 */
@Slow
@FullRun.Heavy
class LargeRegistryTest {
  private static final int ROUNDS = Lengths.of(3, 15);
  private static final int CHANGES = 50;

  @AutoClose private final EtcdCluster cluster = EtcdBackend.real().get(0).cluster().start();
  @AutoClose private final Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
  private final AtomicInteger decoded = new AtomicInteger();
  private int port = 1;

  private record Costs(long loadMicros, long heapBytes, long changeMicros, long changeBytes) {
    static Costs median(List<Costs> all) {
      return new Costs(
          median(all, Costs::loadMicros),
          median(all, Costs::heapBytes),
          median(all, Costs::changeMicros),
          median(all, Costs::changeBytes));
    }

    private static long median(List<Costs> all, ToLongFunction<Costs> part) {
      return all.stream().mapToLong(part).sorted().toArray()[all.size() / 2];
    }
  }

  @Test
  void heapPerInstanceIsBoundedAndTheCostOfAChangeIsIndependentOfRegistrySize()
      throws InterruptedException {
    Map<Integer, List<Costs>> rounds = new TreeMap<>();
    for (int size : List.of(10, 1_000, 10_000)) {
      fill(size);
      measure(size); // warms up
      rounds.put(size, new ArrayList<>());
    }

    for (int round = 0; round < ROUNDS; round++) {
      for (var size : rounds.entrySet()) {
        size.getValue().add(measure(size.getKey()));
      }
    }

    rounds.forEach(
        (size, all) -> System.out.println("[figure] " + size + " instances: " + Costs.median(all)));
    Costs large = Costs.median(rounds.get(10_000));
    assertThat(large.heapBytes() / 10_000).isBetween(100L, 1_000L);
    assertThat(large.changeBytes())
        .isPositive()
        .isLessThan(Costs.median(rounds.get(10)).changeBytes() * 3 / 2);
  }

  /** Writes services of 20 instances each, below a root that is named by the size. */
  private void fill(int size) {
    LeaseId lease = etcd.leases().grant(ofMinutes(30)).id();
    for (int first = 0; first < size; first += 100) {
      etcd.kv()
          .txn(
              Txn.of(
                  IntStream.range(first, Math.min(size, first + 100))
                      .mapToObj(i -> Op.put(key(size, i), nextValue(), put -> put.lease(lease)))
                      .toArray(Op[]::new)));
    }
  }

  private static Bytes key(int size, int instance) {
    return Bytes.utf8(size + "/service-" + instance / 20 + "/instance-" + instance);
  }

  private Bytes nextValue() {
    return ServiceAddress.codec().encode(new ServiceAddress("127.0.0.1", port++));
  }

  private Costs measure(int size) throws InterruptedException {
    Codec<ServiceAddress> counting =
        Codec.of(
            ServiceAddress.codec()::encode,
            bytes -> {
              decoded.incrementAndGet();
              return ServiceAddress.codec().decode(bytes);
            });
    await().until(() -> etcd.kv().caches().isEmpty());
    decoded.set(0);
    long heapBefore = usedHeap();
    long start = System.nanoTime();
    try (var directory = etcd.coordination().registry(size + "/", counting).directory()) {
      directory.awaitLoaded(ofMinutes(1));
      long loadNanos = System.nanoTime() - start;
      long heap = usedHeap() - heapBefore;
      assertThat(directory.services()).hasSize(Math.max(1, size / 20));

      Semaphore notifications = new Semaphore(0);
      directory
          .services()
          .forEach(service -> directory.onChange(service, instances -> notifications.release()));
      notifications.acquire(directory.services().size());
      long bytesBefore = allocatedBytes();
      start = System.nanoTime();
      for (int i = 0; i < CHANGES; i++) {
        etcd.kv().put(key(size, 0), nextValue());
        notifications.acquire();
      }
      Costs costs =
          new Costs(
              loadNanos / 1000,
              heap,
              (System.nanoTime() - start) / 1000 / CHANGES,
              (allocatedBytes() - bytesBefore) / CHANGES);

      assertThat(decoded).hasValue(size + CHANGES);
      assertThat(notifications.availablePermits()).as("notifications of other services").isZero();
      return costs;
    }
  }

  private static long usedHeap() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private static long allocatedBytes() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    return LongStream.of(threads.getThreadAllocatedBytes(threads.getAllThreadIds())).sum();
  }
}
