package dev.rondo.etcd.integration;

import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.util.List;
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

  /** Returns clusters as {@link #ofThree} does, whose members can be isolated from each other. */
  static Stream<SharedCluster> partitionable() {
    return EtcdBackend.partitionable().stream()
        .map(
            backend ->
                new SharedCluster(backend, backend.cluster().members(3).partitionable().start()));
  }

  /** Returns all members except {@code members}. */
  public List<EtcdMember> others(EtcdMember... members) {
    List<EtcdMember> left = List.of(members);
    return cluster.members().stream().filter(member -> !left.contains(member)).toList();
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
