package io.etcd.jetcd;

/**
 * The name of {@link io.etcd.jetcd.support.CloseableClient} in jetcd 0.5.0. It exists so that code
 * that was compiled against that version still runs.
 */
public interface CloseableClient extends AutoCloseable {
  @Override
  default void close() {}
}
