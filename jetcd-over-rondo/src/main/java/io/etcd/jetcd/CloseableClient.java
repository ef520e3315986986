package io.etcd.jetcd;

/** The name that {@link io.etcd.jetcd.support.CloseableClient} had in jetcd 0.5.0. */
public interface CloseableClient extends AutoCloseable {
  @Override
  default void close() {}
}
