package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import org.jspecify.annotations.Nullable;

/** Looks at the failure that a future passes to its stages. */
public final class FailureCodes {
  private FailureCodes() {}

  /** Returns whether the failure itself, not its cause, is an exception with this code. */
  public static boolean hasCode(@Nullable Throwable failure, Code code) {
    return failure instanceof EtcdException known && known.code() == code;
  }
}
