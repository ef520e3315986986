package dev.rondo.etcd.kv;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.kv.write.Guards;

/** Makes clients for tests without a connection. */
public final class TestClient {
  private TestClient() {}

  public static AsyncKvClient over(Calls calls) {
    return new AsyncKvClient(calls, Namespace.ROOT, Guards.NONE);
  }
}
