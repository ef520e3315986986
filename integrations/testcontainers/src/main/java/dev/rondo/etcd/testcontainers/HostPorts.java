package dev.rondo.etcd.testcontainers;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Chooses fixed host ports for the containers. If the container engine chose the port, the port
 * would change each time that the container restarts.
 */
final class HostPorts {
  // The range lies below the ephemeral ports, so that an outgoing connection cannot take a member's
  // port while that member is down.
  private static final int FIRST = 10_000;
  private static final int END = 30_000; // the start of Kubernetes' NodePort range
  private static final int TRIES = 100;

  private HostPorts() {}

  /**
   * Returns a port that is free on this machine. If the container engine runs on another machine,
   * the port may be in use there.
   */
  static int choose() {
    return ThreadLocalRandom.current()
        .ints(TRIES, FIRST, END)
        .filter(HostPorts::isFree)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "no free port between "
                        + FIRST
                        + " and "
                        + END
                        + "; stop leftover containers or processes that use these ports"));
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port)) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
