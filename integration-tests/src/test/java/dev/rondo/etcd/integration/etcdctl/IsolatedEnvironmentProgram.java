package dev.rondo.etcd.integration.etcdctl;

import static dev.rondo.etcd.integration.etcdctl.EnvironmentComparison.KEY;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Command;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;

/**
 * The cases of {@link EnvironmentTest} that need fixed ports, a DNS server or an address that seems
 * to be remote. Runs in network and process namespaces of its own.
 */
final class IsolatedEnvironmentProgram {
  /**
   * The certificate of "first" is for 127.0.0.1 and etcd.test, that of "second" for m.shop.test.
   */
  private static final String RECORDS =
      """
      no-resolv
      no-hosts
      local=/test/
      host-record=etcd.test,m.etcd.test,m.shop.test,127.0.0.1
      srv-host=_etcd-client-ssl._tcp.shop.test,m.shop.test,3379
      srv-host=_etcd-client-ssl._tcp.etcd.test,m.etcd.test,2379
      srv-host=_etcd-client-ssl-blue._tcp.etcd.test,etcd.test,2379
      srv-host=_etcd-client._tcp.plain.test,etcd.test,2381
      """;

  private static final String CASES =
      """
      CACERT=$ca                                                       | first  | same
      CACERT=$ca & ENDPOINTS=                                          | first  | same
      ENDPOINTS=                                                       | fails  | same
      CACERT=$ca & DISCOVERY_SRV=shop.test                             | second | same
      CACERT=$ca & DISCOVERY_SRV=shop.test & ENDPOINTS=127.0.0.1:2379  | second | same
      CACERT=$ca & DISCOVERY_SRV=none.test & ENDPOINTS=127.0.0.1:2379  | fails  | same
      CACERT=$ca & DISCOVERY_SRV=etcd.test & DISCOVERY_SRV_NAME=blue   | first  | same
      CACERT=$ca & DISCOVERY_SRV=etcd.test                             | fails  | same
      DISCOVERY_SRV=plain.test & INSECURE_DISCOVERY=false              | fails  | same
      DISCOVERY_SRV=plain.test                                         | first  | fails
      DISCOVERY_SRV=plain.test & INSECURE_DISCOVERY=true               | first  | rejects ETCDCTL_INSECURE_DISCOVERY
      ENDPOINTS=192.0.2.1:2381                                         | first  | same
      ENDPOINTS=http://192.0.2.1:2381 & USER=root:secret               | first  | same
      ENDPOINTS=192.0.2.1:2381 & USER=root:secret                      | first  | rejects would be sent in plaintext
      """;

  /** With these variables, etcdctl 3.4 and 3.5 verify the certificate against the domain. */
  private static final String CASES_SINCE_3_7 =
      """
      CACERT=$ca & DISCOVERY_SRV=etcd.test & INSECURE_DISCOVERY=false  | fails  | same
      CACERT=$ca & DISCOVERY_SRV=shop.test & INSECURE_DISCOVERY=false  | second | same
      """;

  private IsolatedEnvironmentProgram() {}

  /** Takes a folder, and the paths of etcd, etcdctl and dnsmasq. */
  public static void main(String[] arguments) throws IOException {
    assertThat(ProcessHandle.current().pid()).as("the first process of its namespace").isOne();
    assertThat(NetworkInterface.networkInterfaces())
        .map(NetworkInterface::getName)
        .containsOnly("lo");
    Path folder = Path.of(arguments[0]);
    try (Certificates certificates = Certificates.forOneAddress()) {
      startDns(folder, arguments[3]);
      startEtcd(folder, arguments[1], "first", 2379, certificates.member(0));
      startEtcd(folder, arguments[1], "second", 3379, certificates.dns("m.shop.test"));
      var comparison =
          new EnvironmentComparison(
              Path.of(arguments[2]), Map.of("ca", certificates.ca().toString()));

      boolean isOld =
          Command.run(arguments[2], "version").matches("(?s)etcdctl version: 3\\.[456]\\..*");
      var softly = new SoftAssertions();
      for (String line : (isOld ? CASES : CASES + CASES_SINCE_3_7).lines().toList()) {
        String[] cells = line.split(" *\\| ", -1);
        softly.check(() -> comparison.check(cells[0], cells[1], cells[2]));
      }
      softly.assertAll();
    }
  }

  private static void startDns(Path folder, String dnsmasq) throws IOException {
    Path config = Files.writeString(folder.resolve("dns.conf"), RECORDS);
    Path log = folder.resolve("dns.log");
    start(
        log,
        List.of(
            "env",
            "LANGUAGE=en", // its log is read
            dnsmasq,
            "--keep-in-foreground",
            "--conf-file=" + config,
            "--pid-file=",
            "--user=",
            "--log-facility=-"));
    await().atMost(PATIENCE).until(() -> Files.readString(log).contains("started"));
  }

  /** Serves TLS at {@code port}, and plaintext two ports above. */
  private static void startEtcd(
      Path folder, String etcd, String name, int port, CertificateFiles own) throws IOException {
    start(
        folder.resolve(name + ".log"),
        List.of(
            etcd,
            "--data-dir=" + folder.resolve(name),
            "--listen-peer-urls=http://127.0.0.1:" + (port + 1),
            "--listen-client-urls=https://127.0.0.1:" + port + ",http://0.0.0.0:" + (port + 2),
            "--advertise-client-urls=https://127.0.0.1:" + port,
            "--cert-file=" + own.certificate(),
            "--key-file=" + own.key()));
    try (Etcd client = Etcd.builder().endpoints("http://127.0.0.1:" + (port + 2)).build()) {
      client.kv().with(call -> call.timeout(PATIENCE).idempotent(true)).put(KEY, name);
    }
  }

  private static void start(Path log, List<String> command) throws IOException {
    new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }
}
