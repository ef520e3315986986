package dev.rondo.etcd.api.internal;

import java.util.concurrent.CompletionException;

/** Helps with the exceptions that futures pass to their callbacks. */
public final class CompletionExceptions {
  private CompletionExceptions() {}

  /** Removes the wrapper that a dependent stage of a future puts around a failure, if any. */
  public static Throwable unwrapped(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }
}
