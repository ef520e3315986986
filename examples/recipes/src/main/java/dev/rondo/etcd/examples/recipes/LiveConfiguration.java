package dev.rondo.etcd.examples.recipes;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.cache.CacheEnd;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.cache.KeyCache;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Follows the limits of a service in etcd, and keeps the last valid ones. */
public final class LiveConfiguration implements CacheListener {
  /** The limits, stored as text such as {@code 100 PT2S}. Invalid ones cannot be created. */
  public record Limits(int maxOrders, Duration timeout) {
    public Limits {
      if (maxOrders < 1 || timeout.isNegative() || timeout.isZero()) {
        throw new IllegalArgumentException("maxOrders and timeout must be positive");
      }
    }

    private Bytes encode() {
      return Bytes.utf8(maxOrders + " " + timeout);
    }

    private static Limits decode(Bytes bytes) {
      String[] parts = bytes.utf8().strip().split(" +", 2);
      return new Limits(Integer.parseInt(parts[0]), Duration.parse(parts[1]));
    }
  }

  /** Also for writers: {@code kv.put(KEY, limits, CODEC)}. */
  public static final Codec<Limits> CODEC = Codec.of(Limits::encode, Limits::decode);

  public static final String KEY = "config/orders/limits";
  private static final Limits DEFAULTS = new Limits(100, Duration.ofSeconds(2));

  private final CountDownLatch started = new CountDownLatch(1);
  private volatile Limits limits = DEFAULTS;

  /** Takes the endpoints. */
  public static void main(String[] arguments) throws InterruptedException {
    LiveConfiguration configuration = new LiveConfiguration();
    try (Etcd etcd = Etcd.builder().endpoints(arguments[0]).build();
        KeyCache cache = etcd.kv().cache(KeyRange.key(KEY))) {
      cache.onChange(configuration);
      configuration.started.await(); // so that no work begins before the stored limits apply
      while (true) {
        System.out.println("working with " + configuration.limits());
        Thread.sleep(500); // a real service does its work here
      }
    }
  }

  /** Returns the current limits without a call to etcd. Any thread may call this. */
  public Limits limits() {
    return limits;
  }

  @Override
  public void onStart(CacheSnapshot start) {
    start.get(KEY).ifPresent(this::apply);
    started.countDown();
  }

  @Override
  public void onChange(CacheBatch batch) {
    for (CacheChange change : batch.changes()) {
      if (change instanceof CacheChange.Put put) {
        apply(put.kv());
      } else {
        limits = DEFAULTS; // the key was deleted
      }
    }
  }

  private void apply(KeyValue stored) {
    try {
      limits = stored.value(CODEC);
    } catch (DecodingException e) {
      // thrown() may quote the value, so leave it out if your values are secret.
      System.err.println("keeping " + limits + ": " + e.getMessage() + ", " + e.thrown());
    }
  }

  @Override
  public void onEnd(CacheEnd reason) {
    System.err.println("keeping " + limits + " until a restart, the cache has ended: " + reason);
    started.countDown();
  }
}
