package io.etcd.jetcd.support;

/** A client or a handle that can be closed without a checked exception. */
public interface CloseableClient extends AutoCloseable, io.etcd.jetcd.CloseableClient {
  /**
   * Stops any background work of this client or handle. The default implementation does nothing.
   */
  @Override
  default void close() {}
}
