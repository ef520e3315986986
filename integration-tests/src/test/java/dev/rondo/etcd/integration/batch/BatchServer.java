package dev.rondo.etcd.integration.batch;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import dev.rondo.etcd.testing.etcd.GrpcProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A member of real etcd, and the way in which clients reach it. Their keys begin with {@code a/}.
 */
final class BatchServer implements AutoCloseable {
  enum Access {
    DIRECT,
    LOGIN,
    LOGIN_THROUGH_PROXY
  }

  final EtcdBackend backend;
  final Access access;
  final EtcdCluster cluster;

  /** Has all permissions, and does not batch. */
  final Etcd root;

  private final GrpcProxy proxy; // null without one

  private BatchServer(EtcdBackend backend, Access access, EtcdClusterBuilder builder) {
    this.backend = backend;
    this.access = access;
    cluster = Guarded.unguarded(builder);
    proxy = access == Access.LOGIN_THROUGH_PROXY ? GrpcProxy.start(cluster) : null;
    root =
        access == Access.DIRECT
            ? Etcd.builder().endpoints(cluster.endpoints()).build()
            : Guarded.guard(cluster).root();
  }

  /** Returns a server for each version and access. Each is started when its tests begin. */
  static Stream<BatchServer> ofEach() {
    return ofEach(builder -> builder);
  }

  static Stream<BatchServer> ofEach(UnaryOperator<EtcdClusterBuilder> settings) {
    List<Supplier<BatchServer>> servers = new ArrayList<>();
    for (EtcdBackend backend : EtcdBackend.processes()) {
      for (Access access : Access.values()) {
        servers.add(() -> new BatchServer(backend, access, settings.apply(backend.cluster())));
      }
    }
    return servers.stream().map(Supplier::get);
  }

  ConnectionBuilder<Etcd> client() {
    ConnectionBuilder<Etcd> builder =
        Etcd.builder()
            .endpoints(proxy == null ? cluster.endpoints() : List.of(proxy.endpoint()))
            .slotPrefix("a/slots/")
            .calls(call -> call.timeout(Duration.ofMinutes(1)));
    return access == Access.DIRECT ? builder : builder.user(Guarded.ALICE, Guarded.ALICE_PASSWORD);
  }

  @Override
  public void close() {
    root.close();
    if (proxy != null) {
      proxy.close();
    }
    cluster.close();
  }

  @Override
  public String toString() {
    return backend + ", " + access;
  }
}
