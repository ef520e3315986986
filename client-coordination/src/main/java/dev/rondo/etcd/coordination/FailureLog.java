package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Logs a failure that the state of the cluster explains in one line, and any other with its stack
 * trace.
 */
final class FailureLog {
  private static final int MAX_CAUSES = 10; // they may form a cycle

  private FailureLog() {}

  static void warn(Logger log, String message, Throwable thrown) {
    Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .filter(cause -> cause instanceof EtcdException known && isExpected(known.code()))
        .findFirst()
        .ifPresentOrElse(
            cause -> log.warn("{}: {}", message, cause.toString()),
            () -> log.warn(message, thrown));
  }

  private static boolean isExpected(Code code) {
    return switch (code) {
      case GUARD_FAILED,
          LEASE_NOT_FOUND,
          SLOT_LOST,
          RESULT_LOST,
          NO_SPACE,
          AUTH_FAILED,
          CLUSTER_ID_MISMATCH,
          CANCELLED,
          CLOSED ->
          true;
      default -> code.category() == Code.Category.RETRY_LATER;
    };
  }
}
