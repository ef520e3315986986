package dev.rondo.etcd.companion.error;

import java.util.concurrent.CompletionException;

/** Unwraps the failures of futures. */
public final class FutureFailures {
  private FutureFailures() {}

  /**
   * Returns why a future failed, without the {@link CompletionException}s that dependent futures
   * add.
   */
  public static Throwable cause(Throwable failure) {
    var cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }
}
