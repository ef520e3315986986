package dev.rondo.etcd.balancer.connect;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.FakeTime;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Slow
class DnsClientTest {
  private static final String HOST = "m0.etcd.test";

  private final FakeTime time = new FakeTime();
  private final Scheduler scheduler = new ExecutorScheduler(time, time::nanoTime, () -> 0);
  @RegisterExtension private final CapturedLog log = new CapturedLog();

  /** Netty logs a stack trace if a query is cancelled while its socket is being opened. */
  @Test
  void closingDuringAQueryLogsNothing() {
    Random random = new Random(1);
    try (DnsServer dns = DnsServer.start(new DnsRecords().host(HOST, "127.0.0.1"))) {
      dns.pause();
      for (int i = 0; i < 30; i++) {
        DnsClient client = new DnsClient(List.of(dns.address()), scheduler);
        CompletableFuture<Void> query =
            CompletableFuture.runAsync(
                () ->
                    assertThatThrownBy(() -> client.addresses(HOST).join())
                        .hasMessageContaining("the connection was closed"));
        LockSupport.parkNanos(random.nextLong(Duration.ofMillis(1).toNanos()));

        client.close();

        assertThat(query).succeedsWithin(PATIENCE);
      }
    }
    assertThat(log.text()).isEmpty();
  }

  @Test
  void aLookupReturnsAtOnceAndTimesOutOnTheSchedulersClock() throws IOException {
    try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        DnsClient client =
            new DnsClient(List.of((InetSocketAddress) silent.getLocalSocketAddress()), scheduler)) {
      var addresses = client.addresses(HOST);
      var records = client.srvRecords("_etcd-client._tcp.etcd.test");
      time.runDue();
      receiveQuery(silent, "_etcd-client");

      time.advance(Duration.ofSeconds(4));

      assertThatThrownBy(() -> addresses.getNow(List.of()))
          .hasCauseInstanceOf(UnknownHostException.class);
      assertThatThrownBy(() -> records.getNow(List.of()))
          .hasCauseInstanceOf(DnsException.class)
          .hasMessageEndingWith("did not answer");
    }
  }

  /** Changing the source port requires a new resolver, which costs ten times as much as a query. */
  @Test
  void queriesShareAPortForTenSeconds() throws IOException {
    try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        DnsClient client =
            new DnsClient(List.of((InetSocketAddress) silent.getLocalSocketAddress()), scheduler)) {
      int first = portOfQuery(client, "first.test", silent);

      time.advance(Duration.ofSeconds(9));
      assertThat(portOfQuery(client, "second.test", silent)).isEqualTo(first);

      time.advance(Duration.ofSeconds(1));
      assertThat(portOfQuery(client, "third.test", silent)).isNotEqualTo(first);
    }
  }

  private static int portOfQuery(DnsClient client, String host, DatagramSocket server)
      throws IOException {
    var unused = client.addresses(host);
    return receiveQuery(server, host.substring(0, host.indexOf('.'))).getPort();
  }

  private static DatagramPacket receiveQuery(DatagramSocket server, String label)
      throws IOException {
    server.setSoTimeout((int) PATIENCE.toMillis());
    DatagramPacket query = new DatagramPacket(new byte[512], 512);
    do {
      server.receive(query);
    } while (!new String(query.getData(), 0, query.getLength(), ISO_8859_1).contains(label));
    return query;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHostThatStaysUnknownIsLookedUpEveryTenSeconds(boolean isRefused) {
    try (DnsServer dns = DnsServer.start(isRefused ? DnsRecords.refusingAll() : new DnsRecords());
        DnsClient client = new DnsClient(List.of(dns.address()), scheduler)) {
      lookUpInVain(client, 200);
      long before = dns.addressesAsked(HOST);

      lookUpInVain(client, 60);

      // A lookup takes up to four queries: for IPv4 and IPv6, each twice.
      assertThat(dns.addressesAsked(HOST) - before).isBetween(6L, 6L * 4);
    }
  }

  @Test
  void theLookupBackoffGrowsWithTheTimeThatAHostHasBeenUnknown() {
    try (DnsServer dns = DnsServer.start(new DnsRecords());
        DnsClient client = new DnsClient(List.of(dns.address()), scheduler)) {
      assertFound(dns, client, 600, Duration.ofSeconds(10));
      assertFound(dns, client, 2, Duration.ofSeconds(1));
      assertFound(dns, client, 20, Duration.ofSeconds(1));
      assertFound(dns, client, 60, Duration.ofSeconds(3));
    }
  }

  private void assertFound(DnsServer dns, DnsClient client, int secondsGone, Duration within) {
    dns.records(new DnsRecords());
    lookUpInVain(client, secondsGone);

    dns.records(new DnsRecords().host(HOST, "127.0.0.1"));
    time.advance(within);

    assertThat(client.addresses(HOST).join()).hasSize(1);
  }

  /** Looks up the host twice a second, as a disconnected endpoint does. */
  private void lookUpInVain(DnsClient client, int seconds) {
    for (int i = 0; i < 2 * seconds; i++) {
      time.advance(Duration.ofMillis(500));
      assertThatThrownBy(() -> client.addresses(HOST).join())
          .hasCauseInstanceOf(UnknownHostException.class);
    }
  }
}
