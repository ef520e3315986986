package dev.rondo.etcd.testcontainers;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Chooses the ports to which containers are mapped. A port that the engine chooses would change
 * with each restart of its container.
 */
final class HostPorts {
  // Below the ephemeral ports, so that no outgoing connection takes one while its member is down.
  private static final int FIRST = 10_000;
  private static final int END = 30_000; // where the node ports of Kubernetes begin
  private static final int TRIES = 100;

  private HostPorts() {}

  /** Returns a port that is free on this machine. It may be taken on that of a remote engine. */
  static int choose() {
    return ThreadLocalRandom.current()
        .ints(TRIES, FIRST, END)
        .filter(HostPorts::isFree)
        .findFirst()
        .orElseThrow(
            () -> new IllegalStateException("no free port between " + FIRST + " and " + END));
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port)) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
