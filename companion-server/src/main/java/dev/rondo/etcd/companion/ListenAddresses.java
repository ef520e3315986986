package dev.rondo.etcd.companion;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds addresses that cannot be used before any member runs. Once one has run, a new data
 * directory belongs to this cluster, and would refuse a start with corrected settings.
 */
final class ListenAddresses {
  private final List<InetSocketAddress> taken = new ArrayList<>();

  /** Notes an address. Reserving it is no check: a port can be reserved twice. */
  void add(InetSocketAddress address) {
    if (address.getPort() != 0 && taken.stream().anyMatch(other -> overlap(address, other))) {
      throw new IllegalStateException(
          "cannot listen on "
              + text(address)
              + ": this port is configured more than once; give each URL its own port");
    }
    taken.add(address);
  }

  private static boolean overlap(InetSocketAddress one, InetSocketAddress other) {
    return one.getPort() == other.getPort()
        && (one.getAddress().equals(other.getAddress())
            || one.getAddress().isAnyLocalAddress()
            || other.getAddress().isAnyLocalAddress());
  }

  /** Notes and tries the address of the console, which listens only when the cluster is ready. */
  void addConsole(int port) {
    var address =
        ListenUrl.parse("http://127.0.0.1:" + port, /* isForMetrics= */ false).resolve().address();
    add(address);
    try (var socket = SocketChannel.open()) {
      socket.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(address);
    } catch (IOException e) {
      throw new IllegalStateException(
          "the console cannot listen on "
              + text(address)
              + ": "
              + e.getMessage()
              + "; free the port, or choose another one (0 means any free port)",
          e);
    }
  }

  private static String text(InetSocketAddress address) {
    return address.getHostString() + ":" + address.getPort();
  }
}
