package dev.rondo.etcd.integration.messages;

import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.HostileServer;
import dev.rondo.etcd.testing.Ports;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.util.List;
import java.util.stream.Stream;

/** Servers against which mistakes can be made, shared by the tests of a class. */
final class MistakeServers implements AutoCloseable {
  final Certificates certificates = Certificates.create();
  final DnsServer dns = DnsServer.start(new DnsRecords());
  final HostileServer web = HostileServer.plainHttp();
  final HostileServer silent = HostileServer.silent();
  final int unusedPort = Ports.take();
  final EtcdCluster plain;
  final EtcdCluster secure; // requires a client certificate
  final EtcdCluster leaderless;
  final Guarded guarded;
  private final EtcdBackend backend;

  private MistakeServers(EtcdBackend backend) {
    this.backend = backend;
    leaderless = backend.cluster().members(2).start();
    leaderless.member(1).kill();
    plain = backend.cluster().start();
    secure = backend.cluster().tls(certificates).clientAuth().start();
    guarded = Guarded.start(backend);
    await().until(() -> leaderless.member(0).status().getLeader() == 0);
  }

  static Stream<MistakeServers> all() {
    return EtcdBackend.processes().stream().map(MistakeServers::new);
  }

  @Override
  public void close() {
    Ports.release(unusedPort);
    Closing.all(
        List.<Runnable>of(
            guarded::close,
            leaderless::close,
            secure::close,
            plain::close,
            silent::close,
            web::close,
            dns::close,
            certificates::close));
  }

  @Override
  public String toString() {
    return backend.toString();
  }
}
