package dev.rondo.etcd.integration.classpath;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;

/** Uses two clients in turn: a class that cannot be initialized gives its reason only once. */
public final class TwoClientsProgram {
  private TwoClientsProgram() {}

  /** Expects an endpoint. */
  public static void main(String[] args) throws Exception {
    for (int i = 0; i < 2; i++) {
      try (Etcd etcd = Etcd.builder().endpoints(args[0]).build()) {
        etcd.kv().put("a", "b");
        ClientProgram.use(etcd);
        System.out.println(ClientProgram.LAST_WORDS);
      } catch (EtcdException e) {
        System.out.println(e.code() + ": " + e.getMessage());
      }
    }
  }
}
