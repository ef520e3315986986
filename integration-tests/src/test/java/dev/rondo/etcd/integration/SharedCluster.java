package dev.rondo.etcd.integration;

import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.util.stream.Stream;

/**
 * A cluster that all tests of a class share. Each test leaves it healthy. It is the argument of a
 * {@code @ParameterizedClass}, and JUnit closes it.
 */
public record SharedCluster(EtcdBackend backend, EtcdCluster cluster) implements AutoCloseable {
  /** Returns a cluster of three members for each back end of this run. */
  static Stream<SharedCluster> ofThree() {
    return EtcdBackend.all().stream()
        .map(backend -> new SharedCluster(backend, backend.cluster().members(3).start()));
  }

  /**
   * Returns clusters as {@link #ofThree} does, with a proxy between the clients and each member.
   */
  static Stream<SharedCluster> bridged() {
    return EtcdBackend.all().stream()
        .map(backend -> new SharedCluster(backend, backend.cluster().members(3).proxied().start()));
  }

  @Override
  public void close() {
    cluster.close();
  }

  @Override
  public String toString() {
    return backend.toString();
  }
}
