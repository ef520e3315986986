package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.testing.program.JavaProgram.LIMIT;

import dev.rondo.etcd.Etcd;

/**
 * Prepares a program for short leases: in a new JVM, the first grant may take longer than its TTL.
 */
final class WarmUp {
  private WarmUp() {}

  static void locks(Etcd etcd) {
    etcd.awaitReady(LIMIT);
    String name = "warm-up-" + ProcessHandle.current().pid();
    etcd.coordination().withTtl(LIMIT).lock(name).acquire(LIMIT).close();
  }
}
