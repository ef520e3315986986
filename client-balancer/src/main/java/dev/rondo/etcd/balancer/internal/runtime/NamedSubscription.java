package dev.rondo.etcd.balancer.internal.runtime;

import dev.rondo.etcd.api.Subscription;

/** A subscription whose {@code toString()} shows what it subscribes to and whether it is closed. */
public final class NamedSubscription implements Subscription {
  private final String name;
  private final Runnable remove;
  private volatile boolean isClosed;

  /** Creates a subscription that runs {@code remove} each time it is closed. */
  public NamedSubscription(String name, Runnable remove) {
    this.name = name;
    this.remove = remove;
  }

  @Override
  public void close() {
    isClosed = true;
    remove.run();
  }

  @Override
  public String toString() {
    return "Subscription[" + name + ", isClosed=" + isClosed + "]";
  }
}
