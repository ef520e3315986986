package dev.rondo.etcd.kv;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.kv.write.Guards;

/** Creates KV clients that need no real connection, for tests in other packages. */
public final class TestClient {
  private TestClient() {}

  public static AsyncKvClient over(Calls calls) {
    return new AsyncKvClient(calls, Namespace.ROOT, Guards.NONE);
  }
}
