package dev.rondo.etcd.testing.etcd;

import dev.rondo.etcd.testing.Ports;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * The address of a member.
 *
 * @param namespace the network namespace in which it runs, if it has its own
 */
record MemberAddress(String host, int clientPort, int peerPort, Optional<String> namespace) {
  /** Reserves two ports of a loopback address. */
  static MemberAddress onLoopback(String host) {
    return new MemberAddress(host, Ports.take(), Ports.take(), Optional.empty());
  }

  String clientUrl(String scheme) {
    return scheme + "://" + host + ":" + clientPort;
  }

  String peerUrl() {
    return "http://" + host + ":" + peerPort;
  }

  InetSocketAddress peerAddress() {
    return new InetSocketAddress(host, peerPort);
  }

  void release() {
    if (namespace.isEmpty()) {
      Ports.release(clientPort);
      Ports.release(peerPort);
    }
  }
}
