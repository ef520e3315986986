package dev.rondo.etcd.integration;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * A cluster of one member and a client for it, which all tests of a class share. It is the argument
 * of a {@code @ParameterizedClass}, and JUnit closes it.
 */
public record SingleMember(EtcdBackend backend, EtcdCluster cluster, Etcd client)
    implements AutoCloseable {
  private static final AtomicInteger PREFIXES = new AtomicInteger();

  /** Returns a member for each back end of this run. Each is started when its tests begin. */
  static Stream<SingleMember> ofEach() {
    return EtcdBackend.all().stream().map(SingleMember::start);
  }

  public static SingleMember start(EtcdBackend backend) {
    EtcdCluster cluster = backend.cluster().start();
    Etcd client = Etcd.builder().endpoints(cluster.endpoints()).build();
    return new SingleMember(backend, cluster, client);
  }

  public KvClient kv() {
    return client.kv();
  }

  public LeaseClient leases() {
    return client.leases();
  }

  /** Returns a prefix that no other test uses. */
  public String newPrefix() {
    return "test-" + PREFIXES.incrementAndGet() + "/";
  }

  @Override
  public void close() {
    client.close();
    cluster.close();
  }

  @Override
  public String toString() {
    return backend.toString();
  }
}
