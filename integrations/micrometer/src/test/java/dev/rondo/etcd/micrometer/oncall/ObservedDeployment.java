package dev.rondo.etcd.micrometer.oncall;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.SlowDisk;
import dev.rondo.etcd.testing.front.DnsName;
import dev.rondo.etcd.testing.front.Haproxy;
import dev.rondo.etcd.testing.front.HaproxyOptions;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * Real etcd with TLS and a narrow role, and a service each with three endpoints, with one name, and
 * behind HAProxy.
 */
final class ObservedDeployment implements AutoCloseable {
  private final Deque<Runnable> closings = new ArrayDeque<>();
  private final Certificates certificates = Certificates.forOneAddress();
  final List<ServiceProcess> services = new ArrayList<>();
  final EtcdCluster cluster;

  ObservedDeployment() {
    OutsideProgram.PROMTOOL.require();
    closings.push(certificates::close);
    cluster =
        EtcdBackend.processes()
            .get(0)
            .cluster()
            .members(3)
            .tls(certificates)
            .proxied()
            .partitionable()
            .quota(8 << 20)
            .flag("--unsafe-no-fsync=false")
            .start();
    closings.push(cluster::close);
  }

  /** Returns once each service knows all members. */
  void startServices(Path folder) throws IOException {
    enableLogins();
    DnsName name = DnsName.start(cluster);
    closings.push(name::close);
    Haproxy haproxy = Haproxy.start(cluster, HaproxyOptions::roundRobin);
    closings.push(haproxy::close);
    String ca = certificates.ca().toString();
    start("three endpoints", folder, String.join(",", cluster.endpoints()), ca);
    start(
        "one name", folder, name.endpoint(), ca, Integer.toString(name.dns().address().getPort()));
    start("HAProxy", folder, haproxy.endpoint(), ca);
  }

  private void start(String name, Path folder, String... arguments) throws IOException {
    ServiceProcess service = ServiceProcess.start(name, folder, arguments);
    closings.push(service::close);
    services.add(service);
    service.awaitSoundMembers();
  }

  private void enableLogins() {
    for (String command :
        List.of(
            "user add root:root",
            "user grant-role root root",
            "user add shop:first-secret",
            "role add shop",
            "role grant-permission shop --prefix readwrite shop/",
            "role grant-permission shop --prefix readwrite _rondo/slots/",
            "user grant-role shop shop",
            "auth enable")) {
      cluster.etcdctl(command.split(" ", -1));
    }
    cluster.logIn("root", "root");
  }

  Etcd connectAsRoot() {
    return Etcd.builder()
        .endpoints(cluster.endpoints())
        .tls(Tls.builder().trust(certificates.ca()).build())
        .user("root", "root")
        .build();
  }

  void hangDisk(EtcdMember member) throws IOException {
    closings.push(new SlowDisk(member, ofMinutes(10))::close);
  }

  void restartWithWrongCertificate(EtcdMember member) throws IOException {
    CertificateFiles own = certificates.member(cluster.members().indexOf(member));
    CertificateFiles wrong = certificates.wrongName();
    Files.copy(wrong.certificate(), own.certificate(), StandardCopyOption.REPLACE_EXISTING);
    Files.copy(wrong.key(), own.key(), StandardCopyOption.REPLACE_EXISTING);
    member.restart();
  }

  /** Lets the services run for this time, which a test is about. */
  void runFor(Duration time) {
    Awaitility.await()
        .pollInterval(ofMillis(500))
        .during(time)
        .atMost(time.plusMinutes(1))
        .until(() -> services.stream().allMatch(service -> service.process().isAlive()));
  }

  /** Prints the logs. */
  @Override
  public void close() throws IOException {
    Closing.all(List.copyOf(closings));
    for (ServiceProcess service : services) {
      service.log().forEach(line -> System.out.printf("[figure] %s: %s%n", service.name(), line));
    }
  }
}
