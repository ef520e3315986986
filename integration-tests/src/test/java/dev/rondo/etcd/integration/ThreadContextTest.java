package dev.rondo.etcd.integration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.testing.program.JavaProgram;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs in a new JVM, because only its first client starts the threads that all share. */
class ThreadContextTest {
  @Test
  void clientThreadsInheritNoThreadLocalsClassLoaderOrPriorityFromTheCaller() throws Exception {
    try (var dns = DnsServer.start(new DnsRecords().host(ThreadContextProgram.HOST, "127.0.0.1"));
        var cluster = CompanionCluster.builder().start()) {
      var arguments = List.of(cluster.endpoints().get(0), String.valueOf(dns.address().getPort()));

      String output =
          JavaProgram.run(JavaProgram.arguments(ThreadContextProgram.class, arguments)).output();

      assertThat(output.lines().distinct())
          .contains(
              "0 threads have inherited the context",
              "rondo: loader builder, priority 5",
              "rondo-timer: loader builder, priority 5",
              "rondo-dns: loader builder, priority 5",
              "rondo-io: loader app, priority 5")
          .noneMatch(line -> line.contains("loader request") || line.endsWith("priority 1"));
    }
  }
}
