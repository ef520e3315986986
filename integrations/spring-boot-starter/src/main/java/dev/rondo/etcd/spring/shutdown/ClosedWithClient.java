package dev.rondo.etcd.spring.shutdown;

/**
 * Marks a bean of the starter that the application's last tasks may still need. {@link
 * ClientCloser} closes such a bean just before the client.
 */
public interface ClosedWithClient extends AutoCloseable {
  @Override
  void close();
}
