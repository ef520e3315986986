package io.etcd.jetcd.support;

import static java.util.Objects.requireNonNull;

import java.util.function.Supplier;

/**
 * Creates a client when it is first needed, and again after it was closed. Safe for use by many
 * threads.
 *
 * @param <T> the type of the client
 */
public class MemorizingClientSupplier<T extends CloseableClient>
    implements Supplier<T>, CloseableClient {
  private final Supplier<T> factory;
  private T client; // guarded by this

  /** Creates a supplier that gets its clients from {@code factory}. */
  public MemorizingClientSupplier(Supplier<T> factory) {
    this.factory = requireNonNull(factory, "factory");
  }

  @Override
  public synchronized T get() {
    if (client == null) {
      client = factory.get();
    }
    return client;
  }

  @Override
  public synchronized void close() {
    if (client != null) {
      client.close();
      client = null;
    }
  }

  @Override
  public synchronized String toString() {
    return "MemorizingClientSupplier[" + client + "]";
  }
}
