package dev.rondo.etcd.benchmarks.setup;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.benchmarks.faults.ClientAccess;
import dev.rondo.etcd.cluster.auth.AuthClient;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.front.DnsName;
import dev.rondo.etcd.testing.front.Front;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A cluster with several fronts before it. */
public final class FrontedCluster implements AutoCloseable {
  private static final String ROOT = "root";
  private static final String USER = "application";

  private final EtcdCluster cluster;
  private final Map<FrontKind, Front> fronts = new EnumMap<>(FrontKind.class);
  private boolean requiresLogin;

  private FrontedCluster(EtcdCluster cluster) {
    this.cluster = cluster;
  }

  /** Starts the cluster and its fronts. */
  public static FrontedCluster start(EtcdClusterBuilder builder, Set<FrontKind> kinds) {
    return start(builder, kinds, /* hasLogin= */ false);
  }

  /** Starts the cluster, enables authentication if {@code hasLogin}, and starts the fronts. */
  public static FrontedCluster start(
      EtcdClusterBuilder builder, Set<FrontKind> kinds, boolean hasLogin) {
    FrontedCluster fronted = new FrontedCluster(builder.start());
    try {
      if (hasLogin) {
        fronted.requireLogin();
      }
      for (FrontKind kind : kinds) {
        kind.start(fronted.cluster).ifPresent(front -> fronted.fronts.put(kind, front));
      }
      return fronted;
    } catch (RuntimeException e) {
      fronted.close();
      throw e;
    }
  }

  /** Enables authentication. Clients that are created later log in with a password. */
  public void requireLogin() {
    try (Etcd etcd = anonymous().build()) {
      AuthClient auth = etcd.auth();
      auth.addUser(ROOT, ROOT);
      auth.grantRole(ROOT, ROOT);
      auth.addRole(USER);
      auth.grantPermission(USER, Permission.readWrite(KeyRange.all()));
      auth.addUser(USER, USER);
      auth.grantRole(USER, USER);
      auth.enable();
    }
    requiresLogin = true;
    cluster.logIn(ROOT, ROOT);
    cluster.members().forEach(EtcdMember::awaitApplied);
  }

  private ConnectionBuilder<Etcd> anonymous() {
    ConnectionBuilder<Etcd> builder = Etcd.builder().endpoints(cluster.endpoints());
    cluster.certificates().ifPresent(all -> builder.tls(Tls.builder().trust(all.ca()).build()));
    return builder;
  }

  /** Returns a new client that has an endpoint for each member, and writes exactly once. */
  public Etcd directClient() {
    ConnectionBuilder<Etcd> builder = anonymous().exactlyOnce();
    return (requiresLogin ? builder.user(ROOT, ROOT) : builder).build();
  }

  public EtcdCluster cluster() {
    return cluster;
  }

  /** Returns what the clients behind one front are given. */
  public ClientAccess access(FrontKind kind) {
    Optional<Front> front = Optional.ofNullable(fronts.get(kind));
    return new ClientAccess(
        front.map(one -> List.of(one.endpoint())).orElseGet(cluster::endpoints),
        front.flatMap(Front::dnsServer),
        requiresLogin ? Optional.of(USER) : Optional.empty(),
        cluster.certificates().map(Certificates::ca));
  }

  /** Returns the DNS name, if it is among the fronts. */
  public Optional<DnsName> name() {
    return fronts.get(FrontKind.DNS) instanceof DnsName name ? Optional.of(name) : Optional.empty();
  }

  /** Returns the proxy that stands for a member at its address in DNS. */
  public Optional<TcpProxy> addressOf(EtcdMember member) {
    return name().map(name -> name.proxy(member));
  }

  @Override
  public void close() {
    List<Runnable> closings = new ArrayList<>();
    fronts.values().forEach(front -> closings.add(front::close));
    closings.add(cluster::close);
    Closing.all(closings);
  }
}
