package dev.rondo.etcd.integration.damage;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.front.Nginx;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests a load balancer backend, or an endpoint, that leads to another cluster. */
@Timeout(120)
class ForeignBackendTest {
  private static final int CALLS = 30;

  private final EtcdCluster own = EtcdBackend.any().cluster().members(3).proxied().start();
  private final EtcdCluster foreign = EtcdBackend.any().cluster().start();
  private final Etcd ownDirectly = connectDirectly(own);
  private final Etcd foreignDirectly = connectDirectly(foreign);
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();

  private static Etcd connectDirectly(EtcdCluster cluster) {
    return Etcd.builder()
        .endpoints(cluster.members().stream().map(EtcdMember::directEndpoint).toList())
        .build();
  }

  @AfterEach
  void close() {
    ownDirectly.close();
    foreignDirectly.close();
    own.close();
    foreign.close();
  }

  private TcpProxy leadLastEndpointToTheForeignCluster() {
    ownDirectly.kv().put("owner", "own");
    foreignDirectly.kv().put("owner", "foreign");
    URI target = URI.create(foreign.member(0).endpoint());
    TcpProxy proxy = own.member(2).proxy();
    proxy.retarget(target.getHost(), target.getPort());
    proxy.cut();
    return proxy;
  }

  static Stream<Named<UnaryOperator<ConnectionBuilder<Etcd>>>> settings() {
    return Stream.of(
        Named.of("default", builder -> builder),
        Named.of("plain writes", builder -> builder.calls(call -> call.exactlyOnce(false))),
        Named.of("batching", ConnectionBuilder::batching),
        Named.of("allowNewCluster", builder -> builder.allowNewCluster(true)));
  }

  @ParameterizedTest
  @MethodSource("settings")
  void noResponseFromTheForeignBackendReachesTheApplication(
      UnaryOperator<ConnectionBuilder<Etcd>> settings) {
    try (Nginx nginx = Nginx.start(own);
        Etcd etcd =
            settings
                .apply(Etcd.builder().endpoints(nginx.endpoint()).listener(events::add))
                .build()) {
      KeyCache cache = etcd.kv().cache(KeyRange.key("owner"));
      etcd.kv().put("first", "creates the slot");
      leadLastEndpointToTheForeignCluster();

      for (int i = 0; i < CALLS; i++) {
        assertThat(etcd.kv().get("owner").orElseThrow().value().utf8()).isEqualTo("own");
        assertThat(cache.get("owner").map(kv -> kv.value().utf8()).orElse("own")).isEqualTo("own");
      }
      List<EtcdException> failures =
          putAndCheck(key -> etcd.kv().put(key, ""), EtcdException.class);

      assertThat(failures)
          .anySatisfy(
              failure -> {
                assertThat(failure.code()).isEqualTo(Code.CLUSTER_ID_MISMATCH);
                assertThat(failure.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
                assertThat(failure).hasMessageContaining("Check the backends");
              });
      assertThat(events)
          .noneMatch(ConnectionEvent.StoreReplaced.class::isInstance)
          .noneMatch(ConnectionEvent.ClusterChanged.class::isInstance);
      assertThat(events)
          .as("a reconnect for each foreign response can stay in step with the round robin")
          .filteredOn(ConnectionEvent.Connected.class::isInstance)
          .hasSizeLessThanOrEqualTo(2); // the first connection, and one reconnect
    }
  }

  /** Checks that each acknowledged put is in the client's cluster, and returns the failures. */
  private <F extends RuntimeException> List<F> putAndCheck(Consumer<String> put, Class<F> type) {
    List<F> failures = new ArrayList<>();
    for (int i = 0; i < CALLS; i++) {
      try {
        put.accept("key" + i);
        assertThat(ownDirectly.kv().get("key" + i)).as("the acknowledged put").isPresent();
      } catch (RuntimeException e) {
        failures.add(type.cast(e));
      }
    }
    return failures;
  }

  @Test
  void theErrorsOfTheForeignBackendAreNotTakenForOurOwn() {
    try (Nginx nginx = Nginx.start(own);
        Etcd etcd = Etcd.builder().endpoints(nginx.endpoint()).build()) {
      etcd.kv().put("key", "");
      etcd.kv().put("key", "");
      Revision beyondTheForeignCluster = etcd.kv().put("key", "").header().revision();
      leadLastEndpointToTheForeignCluster();
      assertThat(putAndCheck(key -> etcd.kv().put(key, ""), EtcdException.class)).isNotEmpty();

      for (int i = 0; i < CALLS; i++) {
        assertThat(etcd.kv().get("key", get -> get.revision(beyondTheForeignCluster))).isPresent();
        LeaseId lease = ownDirectly.leases().grant(PATIENCE).id();
        try {
          etcd.leases().revoke(lease);
        } catch (EtcdException e) {
          assertThat(e.code()).isEqualTo(Code.CLUSTER_ID_MISMATCH);
        }
      }
    }
  }

  @Test
  void theBridgeIgnoresTheForeignBackend() {
    try (Nginx nginx = Nginx.start(own);
        Client jetcd = Client.builder().endpoints(nginx.endpoint()).build()) {
      put(jetcd, "first");
      leadLastEndpointToTheForeignCluster();

      for (int i = 0; i < CALLS; i++) {
        var found = jetcd.getKVClient().get(bytes("owner")).join().getKvs();
        assertThat(found.get(0).getValue().toString(UTF_8)).isEqualTo("own");
      }
      assertThat(putAndCheck(key -> put(jetcd, key), CompletionException.class)).isNotEmpty();
    }
  }

  @Test
  void theBridgeWaitsForItsOwnClusterIfOneEndpointIsOutdated() {
    TcpProxy outdated = leadLastEndpointToTheForeignCluster();
    try (Client jetcd =
        Client.builder().endpoints(own.endpoints().toArray(String[]::new)).build()) {
      put(jetcd, "before");

      own.member(0).proxy().refuse();
      own.member(1).proxy().refuse();
      long before = outdated.accepted();
      await("further attempts at the outdated endpoint, unless the bridge has switched")
          .until(() -> outdated.accepted() >= before + 4 || isSentToTheForeignCluster(jetcd));
      own.member(0).proxy().heal();
      own.member(1).proxy().heal();

      assertThat(jetcd.getKVClient().put(bytes("after"), bytes(""))).succeedsWithin(PATIENCE);
      assertThat(ownDirectly.kv().get("after")).isPresent();
      assertThat(foreignDirectly.kv().get(KeyRange.all()).kvs()).hasSize(1);
    }
  }

  private boolean isSentToTheForeignCluster(Client jetcd) {
    var unused = jetcd.getKVClient().put(bytes("during"), bytes(""));
    return foreignDirectly.kv().get("during").isPresent();
  }

  private static void put(Client jetcd, String key) {
    jetcd.getKVClient().put(bytes(key), bytes("")).join();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
