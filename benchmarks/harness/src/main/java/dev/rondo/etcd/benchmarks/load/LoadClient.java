package dev.rondo.etcd.benchmarks.load;

import dev.rondo.etcd.benchmarks.cost.Target;
import java.util.List;

/** One client that all callers share. It is never closed, because the JVM ends with it. */
@FunctionalInterface
public interface LoadClient {
  /** Returns the calls for one key. */
  Target target(byte[] key, byte[] value);

  /** Returns the id of the member that gets all calls, if this client uses only one. */
  default long onlyMember() {
    throw new UnsupportedOperationException("this client uses all members");
  }

  /** Creates a client. */
  @FunctionalInterface
  interface LoadClientFactory {
    /** Returns a client for these endpoints, such as {@code http://127.0.0.1:2379}. */
    LoadClient open(List<String> endpoints) throws Exception;
  }
}
