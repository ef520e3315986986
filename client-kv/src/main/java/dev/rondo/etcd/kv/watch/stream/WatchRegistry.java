package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.runtime.StatusRegistry;
import dev.rondo.etcd.kv.watch.WatchStatus;
import java.util.Optional;

/**
 * The open watches of a connection, from which the client lists their {@link WatchStatus}.
 * Thread-safe.
 */
public final class WatchRegistry extends StatusRegistry<ResumableWatch, WatchStatus> {

  private WatchRegistry() {
    super(watch -> watch.delivery().isForHints() ? Optional.empty() : watch.state().status());
  }

  /** Returns the registry of the connection. */
  public static WatchRegistry of(Calls calls) {
    return calls.shared(WatchRegistry.class, WatchRegistry::new);
  }
}
