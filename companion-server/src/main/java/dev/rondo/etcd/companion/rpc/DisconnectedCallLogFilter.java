package dev.rondo.etcd.companion.rpc;

import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Suppresses the stack trace that gRPC logs for each call that ends before its response is sent. A
 * killed member has many such calls, and they are no error. Only records from the companion's own
 * threads are suppressed; those of other gRPC servers in the JVM are still logged.
 */
final class DisconnectedCallLogFilter implements Filter {
  private static final Logger GRPC = Logger.getLogger("io.grpc.netty.NettyServerHandler");

  private final @Nullable Filter before;

  private DisconnectedCallLogFilter(@Nullable Filter before) {
    this.before = before;
  }

  static synchronized void install() {
    if (!(GRPC.getFilter() instanceof DisconnectedCallLogFilter)) {
      GRPC.setFilter(new DisconnectedCallLogFilter(GRPC.getFilter()));
    }
  }

  @Override
  public boolean isLoggable(LogRecord record) {
    return !Thread.currentThread().getName().startsWith("companion-")
        && (before == null || before.isLoggable(record));
  }
}
