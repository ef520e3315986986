package dev.rondo.etcd.balancer.channel;

import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Turns off gRPC's log lines about frames that arrive for a stream that it has closed. gRPC logs
 * dozens of them for each response that exceeds a size limit. That is routine for pages and batches
 * of gets, which the client then reads in smaller parts.
 */
final class ClosedStreamLog {
  /** This logger has no other messages. The field keeps it, and thus its level, from being lost. */
  private static final Logger GRPC = Logger.getLogger("io.grpc.internal.AbstractClientStream");

  private ClosedStreamLog() {}

  /**
   * Raises the logger's level, unless the application has set one. A filter could be limited to
   * Rondo's threads, but would keep Rondo's class loader alive after a redeployment.
   */
  static void turnOff() {
    if (GRPC.getLevel() == null) {
      try {
        GRPC.setLevel(Level.WARNING);
      } catch (SecurityException denied) {
        // The lines are harmless, so the client must still start.
      }
    }
  }
}
