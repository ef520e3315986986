package dev.rondo.etcd.balancer;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.member.RequiredMember;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * A client's separate connections to the advertised URLs of single members. Concurrent calls to a
 * member share one connection, which is closed after the last of them. Thread-safe.
 */
final class MemberConnections {
  private record Target(RequiredMember member, List<Endpoint> urls) {}

  /** A connection and the number of its users. */
  final class Shared {
    final GrpcConnection connection;
    private final Target target;
    private int users;

    private Shared(Target target) {
      this.target = target;
      this.connection = connector.apply(target.member(), target.urls());
    }

    /** Ends one use. May block. */
    void release() {
      synchronized (MemberConnections.this) {
        if (--users > 0) {
          return;
        }
        open.remove(target);
      }
      connection.close();
    }
  }

  private final BiFunction<RequiredMember, List<Endpoint>, GrpcConnection> connector;
  private final Map<Target, Shared> open = new HashMap<>();

  MemberConnections(BiFunction<RequiredMember, List<Endpoint>, GrpcConnection> connector) {
    this.connector = connector;
  }

  /** Returns a connection that accepts only {@code member}. The caller must release it. */
  synchronized Shared acquire(RequiredMember member, List<Endpoint> urls) {
    Shared shared = open.computeIfAbsent(new Target(member, urls), Shared::new);
    shared.users++;
    return shared;
  }

  /** Returns the connections that are in use. */
  synchronized List<GrpcConnection> all() {
    return open.values().stream().map(shared -> shared.connection).toList();
  }
}
