package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.ResultLostException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.ReachedMember;
import dev.rondo.etcd.balancer.observer.CallObserver;
import dev.rondo.etcd.cluster.ClusterClient;
import dev.rondo.etcd.cluster.Member;
import dev.rondo.etcd.cluster.MemberAdded;
import dev.rondo.etcd.cluster.MembershipEvent.Removed;
import dev.rondo.etcd.cluster.maintenance.Snapshot;
import dev.rondo.etcd.cluster.maintenance.StreamedSnapshot;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionExtension;
import dev.rondo.etcd.companion.CompanionFront;
import dev.rondo.etcd.companion.CompanionTls;
import dev.rondo.etcd.companion.activity.CallRecording;
import dev.rondo.etcd.companion.activity.ClusterEventType;
import dev.rondo.etcd.companion.activity.RecordedCall;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.ServiceRegistry;
import dev.rondo.etcd.coordination.registry.ServiceDirectory;
import dev.rondo.etcd.coordination.registry.ServiceRegistration;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.PutResult;
import dev.rondo.etcd.kv.TypedKv;
import dev.rondo.etcd.kv.bulk.BulkException;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the first snippet of most pages of the guide and checks its result. Also runs the snippets
 * that start servers or change members.
 */
@Timeout(60)
class GuideTest {
  private static CompanionCluster cluster;
  private static List<String> endpoints;
  private static Etcd etcd;

  private final List<Object> shown = new CopyOnWriteArrayList<>();
  private final URI peerUrl = URI.create("http://new.invalid:2380");
  private CompanionCluster servers; // whose members a test changes

  @BeforeAll
  static void start() {
    cluster = CompanionCluster.builder().start();
    endpoints = cluster.endpoints();
    etcd = Etcd.builder().endpoints(endpoints).build();
  }

  @AfterAll
  static void stop() {
    etcd.close();
    cluster.close();
  }

  @AfterEach
  void stopServers() {
    if (servers != null) {
      servers.close();
    }
  }

  @Test
  void keys() {
    etcd.kv().put("drafts/17", "new");
    etcd.kv().get("drafts/17").ifPresent(found -> show(found.value().utf8()));
    etcd.kv().delete("drafts/17");

    assertThat(shown).containsExactly("new");
    assertThat(etcd.kv().get("drafts/17")).isEmpty();
  }

  @Test
  void callsAndRetries() {
    KvClient kv = etcd.kv().with(call -> call.timeout(Duration.ofSeconds(3)));
    try {
      kv.put("orders/17", "paid");
    } catch (OutcomeUnknownException e) { // the server may have applied it: read the key
      if (kv.get("orders/17").filter(found -> found.value().utf8().equals("paid")).isEmpty()) {
        throw e; // the write is not visible yet, but etcd may still apply it
      }
    }

    assertThat(kv.get("orders/17")).isPresent();
  }

  @Test
  void anExceptionTellsWhetherAWriteWasApplied() {
    try (CompanionCluster cluster = CompanionCluster.builder().start()) {
      Etcd client = Etcd.builder().endpoints(cluster.endpoints()).build();
      try (client) {
        putAndTell(client);
        cluster.members().get(0).pause();
        putAndTell(client);
      }
      putAndTell(client);
    }

    assertThat(shown)
        .containsExactly(
            "applied", "perhaps applied, and etcd may still apply it later", "not applied: CLOSED");
  }

  private void putAndTell(Etcd etcd) {
    try {
      etcd.kv().put("orders/17", "paid");
      show("applied");
    } catch (ResultLostException e) { // only for exactly-once writes
      show("applied at revision " + e.revision().value() + "; do not repeat it");
    } catch (OutcomeUnknownException e) {
      if (e.mayStillBeApplied()) {
        show("perhaps applied, and etcd may still apply it later");
      } else {
        show("perhaps applied; read the key to find out");
      }
    } catch (EtcdException e) {
      show("not applied: " + e.code());
    }
  }

  @Test
  void batching() {
    KvClient kv = etcd.kv().with(call -> call.batching(true).exactlyOnce(true));
    List<CompletableFuture<PutResult>> puts = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      puts.add(kv.async().put("invoices/" + i, "paid"));
    }
    // Each has its own result or failure. This waits for all, and then throws if one has failed.
    CompletableFuture.allOf(puts.toArray(CompletableFuture<?>[]::new)).join();

    assertThat(kv.delete(KeyRange.prefix("invoices/")).deleted()).isEqualTo(100);
  }

  @Test
  void manyKeysAtOnce() {
    KvClient kv = etcd.kv();
    try {
      kv.putAll(Map.of("prices/apple", "3", "prices/pear", "4"));
    } catch (BulkException e) {
      e.unknown().forEach(key -> show("perhaps written: " + key.utf8()));
      e.notDone().forEach(key -> show("not written: " + key.utf8()));
    }
    Map<String, KeyValue> prices =
        kv.getAll(List.of("prices/apple", "prices/plum")); // only those that exist
    long deleted = kv.deleteAll(prices.keySet()).count();

    assertThat(deleted).isOne();
    assertThat(kv.delete("prices/pear").deleted()).isOne();
  }

  @Test
  void tlsAndAuthentication() {
    try (Certificates certificates = Certificates.create()) {
      Path ca = certificates.ca();
      CertificateFiles member = certificates.member(0);
      CompanionTls tls =
          CompanionTls.builder().identity(member.certificate(), member.key()).build();
      try (CompanionCluster secure =
          CompanionCluster.builder().tls(tls).user("shop", "secret", "orders/").start()) {
        connect(secure.endpoints(), ca, "secret".toCharArray());
      }
    }
  }

  private static void connect(List<String> endpoints, Path ca, char[] password) {
    Tls tls = Tls.builder().trust(ca).build();
    try (Etcd etcd = Etcd.builder().endpoints(endpoints).tls(tls).user("shop", password).build()) {
      etcd.awaitReady(Duration.ofSeconds(10)); // optional, because calls wait anyway
      etcd.kv().put("orders/17", "paid");
    }
  }

  @Test
  void members() {
    servers = CompanionCluster.builder().start();
    try (Etcd etcd = Etcd.builder().endpoints(servers.endpoints()).build()) {
      Member joined = replaceMember(etcd);

      etcd.connection().replaceEndpoints(joined.clientUrls());
      assertThat(etcd.cluster().list()).containsExactly(joined);
      assertThat(shown).hasAtLeastOneElementOfType(Removed.class);
    }
  }

  private Member replaceMember(Etcd etcd) {
    Member old = etcd.cluster().list().get(0);
    ClusterClient cluster = etcd.cluster();
    Member joined =
        cluster.replace(
            old.id(),
            peerUrl, // of the new member
            Duration.ofMinutes(10),
            event -> {
              show(event);
              if (event instanceof MemberAdded added) {
                startServer(added);
              }
            });
    return joined;
  }

  @Test
  void addingAMember() {
    servers = CompanionCluster.builder().start();
    try (Etcd etcd = Etcd.builder().endpoints(servers.endpoints()).build()) {
      MemberAdded added = etcd.cluster().addLearner(peerUrl);
      startServer(added);
      etcd.cluster().promoteWhenInSync(added.member().id(), Duration.ofMinutes(10), this::show);

      assertThat(etcd.cluster().list()).hasSize(2).noneMatch(Member::isLearner);
    }
  }

  private void startServer(MemberAdded added) {
    servers.join(added.member().peerUrls().get(0).toString(), member -> {});
  }

  @Test
  void transactions() {
    KvClient kv = etcd.kv();

    long visits =
        kv.transact(
            tx -> {
              long next = tx.get("visits").map(found -> found.value(Codec.int64())).orElse(0L) + 1;
              tx.put("visits", next, Codec.int64());
              return next;
            });

    assertThat(visits).isEqualTo(1);
    assertThat(kv.get("visits")).isPresent();
  }

  @Test
  void watches() throws InterruptedException {
    BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
    try (Watch orders =
        etcd.kv().watch(KeyRange.prefix("orders/"), batch -> events.addAll(batch.events()))) {
      etcd.kv().put("orders/18", "paid");
      show(events.take()); // a WatchEvent.Put
    }

    assertThat(shown).singleElement().isInstanceOf(WatchEvent.Put.class);
  }

  @Test
  void aCompanionBehindALoadBalancer() {
    try (CompanionCluster cluster =
            CompanionCluster.builder().members(3).front(CompanionFront.CONNECTIONS).start();
        Etcd etcd = Etcd.builder().endpoints(cluster.frontEndpoint().orElseThrow()).build()) {
      etcd.kv().put("orders/17", "paid");
      assertThat(etcd.kv().get("orders/17")).isPresent();
    }
  }

  @Test
  void typedValues() {
    record Order(String state) {}
    Codec<Order> codec =
        Codec.of(order -> Bytes.utf8(order.state()), bytes -> new Order(bytes.utf8()));

    TypedKv<Order> view = etcd.kv().typed("orders/", codec);
    view.put("17", new Order("paid")); // the key orders/17
    show(view.get("17").orElseThrow().state());

    assertThat(shown).containsExactly("paid");
  }

  @Test
  void caches() {
    try (KeyCache orders = etcd.kv().cache(KeyRange.prefix("orders/"))) {
      PutResult put = etcd.kv().put("orders/19", "paid");
      CacheSnapshot snapshot = orders.awaitRevision(put.header().revision()); // includes that put
      show(snapshot.get("orders/19").orElseThrow().value().utf8());
    }

    assertThat(shown).containsExactly("paid");
  }

  @Test
  void leases() {
    try (KeptLease lease = etcd.leases().keep(Duration.ofSeconds(10))) {
      lease.onNearExpiry(Duration.ofSeconds(2), this::stopWorking);
      etcd.kv().put("workers/7", "10.0.0.7:8080", put -> put.lease(lease.id()));
    } // revokes the lease, which deletes the key

    assertThat(etcd.kv().get("workers/7")).isEmpty();
  }

  @Test
  void locks() {
    try (HeldLock held =
        etcd.coordination().lock("locks/reports").acquire(Duration.ofSeconds(30))) {
      held.kv().put("last-report", "2026-12"); // rejected if the lock is lost
    }

    assertThat(etcd.kv().get("last-report")).isPresent();
  }

  @Test
  void services() {
    etcd.kv().put("services/payments/a", "10.0.0.8:8080");

    ServiceRegistry<String> registry = etcd.coordination().registry("services/", Codec.utf8());
    try (ServiceRegistration<String> self =
            registry.register("orders", "orders-1", "10.0.0.7:8080");
        ServiceDirectory<String> directory = registry.directory()) {
      self.onStatusChange(status -> show(status.state()));
      directory.awaitLoaded(Duration.ofSeconds(30));
      show(directory.instances("payments")); // the value of each instance, by its ID
    } // leaves the registry

    assertThat(shown).contains(Map.of("a", "10.0.0.8:8080"));
    assertThat(etcd.kv().get("services/orders/orders-1")).isEmpty();
  }

  @Test
  void persistentCompanionData(@TempDir Path directory) {
    try (CompanionCluster cluster =
            CompanionCluster.builder()
                .dataDir(directory)
                .quotaFromHeap()
                .fsync(false) // survives the JVM, but not a power cut
                .autoCompactOlderThan(Duration.ofHours(1)) // or autoCompactKeeping(1000)
                .member(0, member -> member.advertiseAll(List.of("http://proxy.invalid:2379")))
                .onFailure(failure -> show(failure.getMessage()))
                .start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      etcd.kv().put("orders/17", "paid"); // the next cluster on this directory has it
    }

    try (CompanionCluster next =
            CompanionCluster.builder().dataDir(directory).autoCompactKeeping(1000).start();
        Etcd etcd = Etcd.builder().endpoints(next.endpoints()).build()) {
      assertThat(etcd.kv().get("orders/17")).isPresent();
    }
  }

  @Test
  void logins() {
    try (CompanionCluster cluster =
            CompanionCluster.builder().user("shop", "secret", "orders/").start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).user("shop", "secret").build()) {
      etcd.kv().put("orders/17", "paid");
      assertThatThrownBy(() -> etcd.kv().put("prices/17", "0")).hasMessageContaining("permission");

      cluster.forgetTokens(); // the client must authenticate again
      assertThat(etcd.kv().get("orders/17")).isPresent();
    }
  }

  @Test
  void testing() {
    try (CompanionCluster cluster = CompanionCluster.builder().members(3).start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      etcd.kv().put("orders/17", "paid");
      cluster.leader().kill();
      assertThat(etcd.kv().get("orders/17")).isPresent();
    }
  }

  @Nested
  class OrdersTest {
    @RegisterExtension static final CompanionExtension etcd = CompanionExtension.members(3);

    @Test
    void survivesTheLossOfTheLeader() {
      try (Etcd client = Etcd.builder().endpoints(etcd.endpoints()).build()) {
        client.kv().put("orders/17", "paid");
        etcd.cluster().leader().kill();
        assertThat(client.kv().get("orders/17")).isPresent();
      }
    }
  }

  @Test
  void console() {
    try (CompanionCluster cluster = CompanionCluster.builder().console(0, "my-token").start();
        CallRecording calls = cluster.recordCalls(); // also without a console
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      show(cluster.consoleUrl().orElseThrow() + "/#token=my-token");
      etcd.kv().put("orders/17", "paid");
      assertThat(calls.takeEnded()).anyMatch(RecordedCall::isOk);
      calls.waiting().forEach(this::show); // member, client, method, start
      assertThat(cluster.events().get(0).type()).isEqualTo(ClusterEventType.STARTED);
    }
  }

  @Test
  void observability() {
    List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
    try (Etcd etcd = Etcd.builder().endpoints(endpoints).listener(events::add).build()) {
      etcd.awaitReady(Duration.ofSeconds(10));
      etcd.connection().endpoints().forEach(this::show); // state, last failure, calls in flight
    }

    assertThat(shown).hasSize(endpoints.size());
    await().until(() -> events.stream().anyMatch(ConnectionEvent.Connected.class::isInstance));
  }

  @Test
  void aCustomCallObserver() {
    CallObserver observer = call -> end -> show(call.operation() + " took " + end.duration());
    try (Etcd etcd = Etcd.builder().endpoints(endpoints).observer(observer).build()) {
      etcd.kv().get("greeting");
    }

    assertThat(shown).singleElement().asString().startsWith("get took PT");
  }

  @Test
  void whenAMemberFails() {
    for (EndpointStatus status : etcd.connection().endpoints()) {
      show(status.endpoint() + " is " + status.verdict() + ": " + status.reason());
    }

    assertThat(shown)
        .hasSameSizeAs(endpoints)
        .anyMatch(line -> line.toString().endsWith(" is HEALTHY: no problem detected"));
  }

  @Test
  void proxies() {
    etcd.kv().delete("orders/17");

    try (Etcd etcd = Etcd.builder().endpoints(endpoints).exactlyOnce().build()) {
      etcd.kv().put("orders/17", "paid"); // applied once, however often the proxy sends it
    }

    assertThat(etcd.kv().get("orders/17")).isPresent();
  }

  @Test
  void backupAndRestore(@TempDir Path directory) throws IOException {
    try (EtcdCluster real = EtcdBackend.real().get(0).cluster().members(1).start();
        Etcd etcd = Etcd.builder().endpoints(real.endpoints()).build()) {
      List<String> endpoints = real.endpoints();
      Revision written = etcd.kv().put("orders/17", "paid").header().revision();

      Endpoint member = Endpoint.parse(endpoints.get(0));
      Snapshot backup = etcd.maintenance().snapshot(member, directory.resolve("backup.db"));
      show(backup.revision());

      assertThat(shown).containsExactly(written);
      assertThat(directory.resolve("backup.db")).isNotEmptyFile();
      shown.clear();

      Endpoint source = Endpoint.parse(endpoints.get(0));
      Path file = Files.createTempFile(directory, "backup-", ".db.gz");
      try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
        StreamedSnapshot streamed = etcd.maintenance().snapshot(source, out);
        show(streamed.size());
      } catch (IOException | RuntimeException e) {
        Files.delete(file); // what has been written is not a valid backup
        throw e;
      }

      try (var in = new GZIPInputStream(Files.newInputStream(file))) {
        assertThat(shown).containsExactly((long) in.readAllBytes().length);
      }
    }
  }

  @Test
  void kubernetes() {
    await().until(() -> !etcd.connection().endpoints().get(0).members().isEmpty());

    for (ReachedMember member : etcd.connection().endpoints().get(0).members()) {
      show(member.id() + " is " + member.verdict());
    }

    assertThat(shown).singleElement().asString().matches("[0-9a-f]+ is [A-Z_]+");
  }

  @Test
  void etcdBugs() {
    var maintenance = etcd.maintenance().with(call -> call.timeout(Duration.ofSeconds(2)));
    for (EndpointStatus each : etcd.connection().endpoints()) {
      try {
        show(maintenance.status(each.endpoint()).version());
      } catch (EtcdException e) { // this member is down
        show(e.getMessage());
      }
    }

    assertThat(shown).hasSameSizeAs(endpoints).containsOnly(CompanionCluster.ETCD_VERSION);
  }

  @Test
  void troubleshooting() {
    try {
      etcd.kv().get("orders/17", get -> get.revision(Revision.of(1_000_000)));
    } catch (EtcdException e) {
      switch (e.code().category()) {
        case RETRY_LATER -> show("try again later");
        case ACCESS_DENIED -> show("log in, or ask for the permission");
        case NEEDS_OPERATOR -> show("tell an operator: " + e.getMessage());
        default -> show("change the program: " + e.getMessage());
      }
    }

    assertThat(shown).singleElement().asString().startsWith("change the program: get: ");
  }

  private void show(Object what) {
    shown.add(what);
  }

  private void stopWorking() {}
}
