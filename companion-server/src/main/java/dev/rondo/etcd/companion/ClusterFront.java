package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.front.BalancingListener;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;

/** The running front of a cluster, and its URL. */
record ClusterFront(BalancingListener listener, String endpoint) {
  /**
   * Starts to listen.
   *
   * @param members a live view, which includes those that join later
   */
  static ClusterFront start(
      CompanionFront kind, ListenUrl url, List<CompanionMember> members, EventLoop loop) {
    var address = url.resolve().address();
    Supplier<List<InetSocketAddress>> running =
        () ->
            members.stream()
                .filter(CompanionMember::isRunning)
                .map(CompanionMember::address)
                .toList();
    var listener =
        switch (kind) {
          case CONNECTIONS -> BalancingListener.ofConnections(address, running, loop);
          case REQUESTS -> BalancingListener.ofRequests(address, running, loop);
        };
    return new ClusterFront(listener, url.withPort(listener.port()).toString());
  }
}
