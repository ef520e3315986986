package dev.rondo.etcd.examples.recipes;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.TypedKv;
import dev.rondo.etcd.kv.cache.CacheOptions;
import dev.rondo.etcd.kv.typed.TypedCache;

/** Follows the limits of a service in etcd, and keeps the last valid ones. */
public final class LiveConfiguration {
  /** The limits, stored as JSON. The constructor rejects invalid values. */
  public record Limits(int maxOrders, int timeoutMillis) {
    public Limits {
      if (maxOrders < 1 || timeoutMillis < 1) {
        throw new IllegalArgumentException("maxOrders and timeoutMillis must be positive");
      }
    }
  }

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Codec<Limits> CODEC =
      Codec.ofBytes(JSON::writeValueAsBytes, JSON.readerFor(Limits.class)::readValue);
  private static final Limits DEFAULTS = new Limits(100, 2_000);

  private LiveConfiguration() {}

  /** Returns the limits of all services, by their names. Writers use this too. */
  public static TypedKv<Limits> limits(Etcd etcd) {
    return etcd.kv().typed("config/limits/", CODEC);
  }

  /** Takes the endpoints. */
  public static void main(String[] arguments) throws InterruptedException {
    try (Etcd etcd = Etcd.builder().endpoints(arguments[0]).build();
        TypedCache<Limits> limits = limits(etcd).cache(CacheOptions::keepTrying)) {
      limits.awaitRevision(Revision.NONE); // so that no work begins before the stored limits apply
      while (true) {
        System.out.println("working with " + limits.get("orders").orElse(DEFAULTS));
        Thread.sleep(500); // a real service does its work here
      }
    }
  }
}
