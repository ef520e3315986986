package dev.rondo.etcd.naming;

import static dev.rondo.etcd.naming.CountingServer.call;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.Timings;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.Slow;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests real channels and servers that find each other on the companion. */
@Slow
class EtcdNamingTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  @AutoClose
  private final CompanionCluster cluster = CompanionCluster.builder().timings(Timings.FAST).start();

  @AutoClose private final Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
  @AutoClose private final CountingServer one = new CountingServer();
  @AutoClose private final CountingServer other = new CountingServer();
  private final EtcdNaming naming = EtcdNaming.over(etcd, "services/");
  @AutoClose private final Subscription resolver = naming.installResolver();
  private final List<ManagedChannel> channels = new ArrayList<>();

  @AfterEach
  void closeChannels() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  private ManagedChannel channel(String target) {
    return build(Grpc.newChannelBuilder(target, InsecureChannelCredentials.create()));
  }

  private ManagedChannel build(ManagedChannelBuilder<?> builder) {
    ManagedChannel channel = builder.build();
    channels.add(channel);
    return channel;
  }

  private RegisteredServer register(String service, CountingServer instance) {
    RegisteredServer registered =
        naming.withDrainTime(ofMinutes(1)).register(service, instance.server);
    registered.registration().awaitRegistered(ofSeconds(30));
    return registered;
  }

  private void put(String id, String address) {
    etcd.kv().put("services/orders/" + id, "{\"Addr\":\"" + address + "\"}");
  }

  @Test
  void theSnippetInTheManualWorks() throws IOException {
    Server server = one.server;
    String host = "orders.test";

    EtcdNaming naming = EtcdNaming.over(etcd, "services/");

    // in the server, once it has started
    RegisteredServer orders =
        naming.register("orders", server, new ServiceAddress(host, server.getPort()));

    // in each caller, before it builds its channels
    Subscription resolver = naming.installResolver();
    ManagedChannel channel =
        Grpc.newChannelBuilder("etcd:///orders", InsecureChannelCredentials.create()).build();

    channels.add(channel);
    try (resolver) {
      orders.registration().awaitRegistered(ofSeconds(30));
      await().until(() -> call(channel).isOk());
    }
    assertThat(Path.of("src/test/java", getClass().getName().replace('.', '/') + ".java"))
        .content(UTF_8)
        .containsIgnoringWhitespaces(
            new ManualPage(Path.of("../../docs/integrations/grpc.md")).block("java", "register"));
  }

  @Test
  void aServerGetsItsShareOfCallsAndDeregistersBeforeItShutsDown() throws InterruptedException {
    Thread closing = new Thread(register("orders", one)::close);
    register("orders", other);
    ManagedChannel channel = channel("etcd:///orders");
    await().until(() -> one.shareOfTenCalls(channel) == 5);

    closing.start();

    await().until(() -> one.shareOfTenCalls(channel) == 0);
    assertThat(one.server.isShutdown()).isFalse();
    closing.interrupt();
    closing.join();
    assertThat(one.server.isShutdown()).isTrue();
  }

  @Test
  void callsFailClearlyBeforeTheFirstInstanceAndAfterTheLast() {
    String none =
        "the service at \"services/orders/\" in etcd has no instances"
            + "; check the service name, and that a server is registered";
    register("orders/v2", other);
    ManagedChannel channel = channel("etcd:///orders");
    assertThat(call(channel).getDescription()).isEqualTo(none);

    for (int round = 0; round < 2; round++) {
      RegisteredServer registered = register("orders", one);
      await().until(() -> call(channel).isOk());
      registered.registration().close();
      assertThat(await().until(() -> call(channel), status -> !status.isOk()).getDescription())
          .contains(none);
    }
    assertThat(other.calls).hasValue(0);
  }

  @ParameterizedTest
  @CsvSource({
    "orders/v2, etcd:///orders/v2",
    "/top, etcd:////top",
    "a_b, etcd:a_b",
    "\"grüß\" 1%?, etcd:///%22gr%C3%BC%C3%9F%22%201%25%3F"
  })
  void serviceNamesWithSpecialCharactersWorkAsTargets(String service, String target) {
    register(service, one);

    assertThat(one.shareOfTenCalls(channel(target))).isEqualTo(10);
  }

  @Test
  void skipsBadEntriesAndLogsEachOnce() {
    etcd.kv().put("services/orders/no-json", "secret");
    etcd.kv().put("services/orders/no-address", "{\"Op\":0}");
    put("unknown-host", "unknown.invalid:80");
    ManagedChannel channel = channel("etcd:///orders");
    assertThat(call(channel).getDescription())
        .endsWith(
            "no instance whose host can be resolved; check the DNS records of the "
                + "registered hosts");

    put("good", "orders.test:" + one.server.getPort());

    await().until(() -> call(channel).isOk());
    assertThat(one.shareOfTenCalls(channel)).isEqualTo(10);
    assertThat(log.text())
        .containsOnlyOnce("no-json")
        .containsOnlyOnce("no-address")
        .containsOnlyOnce("unknown.invalid")
        .doesNotContain("secret");
  }

  @Test
  void aLookupThatHangsDelaysNoOtherInstance() {
    Queue<Runnable> lookups = new ConcurrentLinkedQueue<>();
    put("slow", "localhost:" + other.server.getPort());
    register("orders", one);
    ManagedChannel channel =
        build(
            ManagedChannelBuilder.forTarget("etcd:///orders")
                .usePlaintext()
                .offloadExecutor(lookups::add));

    assertThat(one.shareOfTenCalls(channel)).isEqualTo(10);
    lookups.remove().run();
    await().until(() -> other.shareOfTenCalls(channel) == 5);
  }

  @Test
  void anIdleChannelWakesUpWhileEtcdIsDown() {
    register("orders", one);
    ManagedChannel channel = channel("etcd:///orders");
    assertThat(call(channel)).isEqualTo(Status.OK);

    channel.enterIdle();
    cluster.member(0).kill();

    assertThat(one.shareOfTenCalls(channel)).isEqualTo(10);
  }

  @Test
  void bothSidesCanStartWhileEtcdIsDown() {
    cluster.member(0).kill();
    var impatient = etcd.coordination().with(calls -> calls.timeout(ofSeconds(1)));
    Subscription second =
        EtcdNaming.over(impatient.registry("services", ServiceAddress.codec()))
            .installResolver("second");
    try (second) {
      naming.register("orders", one.server);
      ManagedChannel channel = channel("second:///orders");
      assertThat(call(channel).getDescription())
          .contains("cannot be read", cluster.endpoints().get(0));

      cluster.member(0).restart();

      await().until(() -> call(channel).isOk());
    }
  }

  @Test
  void tlsVerifiesTheServiceNameUnlessTheChannelOverridesItsAuthority() throws IOException {
    try (Certificates certificates = Certificates.create()) {
      CertificateFiles files = certificates.dns("orders");
      var tls = TlsChannelCredentials.newBuilder().trustManager(certificates.ca().toFile()).build();
      try (var secure =
          new CountingServer(
              server ->
                  server.useTransportSecurity(
                      files.certificate().toFile(), files.key().toFile()))) {
        register("orders", secure);
        register("alias", secure);

        assertThat(call(build(Grpc.newChannelBuilder("etcd:///orders", tls)))).isEqualTo(Status.OK);
        assertThat(call(build(Grpc.newChannelBuilder("etcd:///alias", tls))).getCause())
            .isInstanceOf(SSLException.class);
        assertThat(
                call(
                    build(
                        Grpc.newChannelBuilder("etcd:///alias", tls).overrideAuthority("orders"))))
            .isEqualTo(Status.OK);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"round_robin", "pick_first"})
  void withoutRoundRobinAChannelKeepsItsServiceConfigAndStillDropsTheLastInstance(String policy) {
    Map<String, ?> config =
        Map.of(
            "loadBalancingPolicy",
            policy,
            "methodConfig",
            List.of(Map.of("name", List.of(Map.of()), "timeout", "0s")));
    Subscription plain = naming.withRoundRobin(false).installResolver();
    try (plain) {
      ManagedChannel channel =
          build(
              ManagedChannelBuilder.forTarget("etcd:///orders")
                  .usePlaintext()
                  .defaultServiceConfig(config));

      for (int round = 0; round < 2; round++) {
        RegisteredServer registered = register("orders", one);
        await().until(() -> channel.getState(true) == ConnectivityState.READY);
        assertThat(call(channel).getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);

        registered.registration().close();
        await().until(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);
      }
    }
  }

  @Test
  void channelsShareACacheUntilTheResolverIsRemoved() {
    register("orders", one);
    assertThat(
            List.of(
                call(channel("etcd:///orders")),
                call(channel("etcd:///orders")),
                call(channel("localhost:" + one.server.getPort()))))
        .containsOnly(Status.OK);
    assertThat(etcd.kv().caches()).hasSize(1);

    resolver.close();

    await().until(() -> etcd.kv().caches().isEmpty());
  }

  @Test
  void aChannelKeepsTheResolverThatWasNewestWhenItWasBuilt() {
    register("orders", one);
    ManagedChannel before = channel("etcd:///orders");

    Subscription newer = EtcdNaming.over(etcd, "elsewhere/").installResolver();
    try (newer) {
      assertThat(call(channel("etcd:///orders")).getDescription()).contains("elsewhere/orders");
      assertThat(call(before)).isEqualTo(Status.OK);
    }

    assertThat(call(channel("etcd:///orders"))).isEqualTo(Status.OK);
  }

  @Test
  void rejectsBadTargetsAReservedSchemeAndAnUnstartedServer() {
    assertThatThrownBy(() -> channel("etcd://orders")).hasMessageContaining("three slashes");
    assertThatThrownBy(() -> channel("etcd:///")).hasMessageContaining("name of a service");
    assertThatThrownBy(() -> naming.installResolver("dns")).hasMessageContaining("belongs to");
    assertThatThrownBy(() -> naming.register("orders", NettyServerBuilder.forPort(0).build()))
        .hasMessage("start the server before you register it");
  }
}
