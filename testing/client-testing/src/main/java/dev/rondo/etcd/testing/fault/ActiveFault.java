package dev.rondo.etcd.testing.fault;

/** A fault that has begun. */
@FunctionalInterface
public interface ActiveFault extends AutoCloseable {
  /** Ends the fault. Does not wait until the member serves again. */
  @Override
  void close();
}
