package dev.rondo.etcd.companion.rpc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;

/**
 * Reserves a port while no server listens on it, with a bound socket that neither listens nor
 * connects. Clients are refused, and no other process can take the port.
 */
final class PortReservation implements AutoCloseable {
  private final SocketChannel socket;
  private final InetSocketAddress address;

  private PortReservation(SocketChannel socket, InetSocketAddress address) {
    this.socket = socket;
    this.address = address;
  }

  /**
   * Reserves a port.
   *
   * @param address port 0 for any free port
   * @throws IllegalStateException if the address is in use
   */
  static PortReservation of(InetSocketAddress address) {
    if (address.isUnresolved()) {
      throw new IllegalArgumentException(
          "unknown host "
              + address.getHostString()
              + "; listen on a host name or IP address of this machine, such as 127.0.0.1");
    }
    try {
      var socket = SocketChannel.open();
      try {
        // Connections of a stopped server may stay in TIME_WAIT for a minute.
        socket.setOption(StandardSocketOptions.SO_REUSEADDR, true);
        socket.bind(address);
        return new PortReservation(socket, (InetSocketAddress) socket.getLocalAddress());
      } catch (IOException e) {
        socket.close();
        throw e;
      }
    } catch (BindException e) {
      throw inUse(address, e);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot bind to "
              + text(address)
              + ": "
              + e.getMessage()
              + "; check the address, and the limit on open files (ulimit -n)",
          e);
    }
  }

  static IllegalStateException inUse(InetSocketAddress address, IOException cause) {
    return new IllegalStateException(
        "cannot listen on "
            + text(address)
            + ": "
            + cause.getMessage()
            + "; free the port, or choose another address or port (0 means any free port)",
        cause);
  }

  /** Formats an address for messages. */
  static String text(InetSocketAddress address) {
    return address.getHostString() + ":" + address.getPort();
  }

  /** Returns the address with the reserved port. */
  InetSocketAddress address() {
    return address;
  }

  /** Releases the port. */
  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot release " + text(address) + "; the port may stay in use until the JVM exits", e);
    }
  }
}
