package io.etcd.jetcd.support;

import static java.util.Objects.requireNonNull;

import java.util.function.Supplier;

/**
 * A supplier that creates a client on first use, and then keeps returning that client. Closing the
 * supplier closes the client, and the next {@link #get} creates a new one. Thread-safe.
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
