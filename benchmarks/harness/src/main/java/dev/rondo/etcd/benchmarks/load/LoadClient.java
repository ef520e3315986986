package dev.rondo.etcd.benchmarks.load;

import dev.rondo.etcd.benchmarks.cost.Target;
import dev.rondo.etcd.benchmarks.load.Job.Call;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** One client that all callers share. It is never closed, because the JVM ends with it. */
public interface LoadClient {
  /** Returns the calls for one key. */
  Target target(byte[] key, byte[] value);

  /**
   * Returns a caller's call; null if the library has no such API. For a job that watches, this is
   * the call that writes.
   */
  @Nullable Call call(Job job, int caller);

  /** Watches the job's keys, and returns once the watch exists. Reports the numbers of events. */
  AutoCloseable watch(Job job, IntConsumer events) throws Exception;

  /** Makes one blocking call, and returns the heap that is in use while the call holds its data. */
  default long heapDuring(Job job) throws Exception {
    throw new UnsupportedOperationException("only Rondo's heap is measured");
  }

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
