package io.etcd.jetcd.support;

/** A client or a handle that can be closed without a checked exception. */
public interface CloseableClient extends AutoCloseable, io.etcd.jetcd.CloseableClient {
  /** Ends what runs in the background, if anything does. */
  @Override
  default void close() {}
}
