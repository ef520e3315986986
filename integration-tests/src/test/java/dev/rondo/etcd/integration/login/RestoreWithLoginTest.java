package dev.rondo.etcd.integration.login;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.front.Front;
import dev.rondo.etcd.testing.front.Haproxy;
import dev.rondo.etcd.testing.front.Sidecars;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a restore of a cluster that is old and far away. A simple token names an index of the Raft
 * log. A restore starts the log anew, so etcd does not refuse such a token, but waits for its
 * index.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
@FullRun.Scenarios
@Timeout(180)
class RestoreWithLoginTest {
  private static final int ENTRIES = 10_000;
  private static final Duration ONE_WAY = Duration.ofMillis(20);

  @Parameter EtcdBackend backend;
  @TempDir Path folder;
  private final ClientFleet fleet = new ClientFleet();

  @Test
  @Measured
  void twelveClientsOfEachKindRecoverAfterARestore() {
    try (Guarded guarded = Guarded.start(threeMembers());
        fleet) {
      makeOldAndDistant(guarded);
      for (int i = 0; i < 12; i++) {
        fleet.add("client " + i, guarded::alice);
      }

      restore(guarded, fleet::awaitRenewalsDue);

      new Figure("all clients work after a restore", Duration.ofSeconds(10))
          .check(() -> fleet.awaitWorking(guarded));
    }
  }

  @ParameterizedTest(name = "JWT: {0}")
  @ValueSource(booleans = {false, true})
  void passwordsWorkAlsoBehindProxiesThatKeepConnections(boolean isJwt) throws IOException {
    String flag = isJwt ? JwtKey.in(folder).flag(Duration.ofMinutes(10)) : "--auth-token=simple";
    try (Guarded guarded = Guarded.start(threeMembers().flag(flag));
        Sidecars sidecars = Sidecars.start(guarded.cluster);
        Front balancer = Haproxy.start(guarded.cluster, options -> options.http2().roundRobin());
        fleet) {
      makeOldAndDistant(guarded);
      fleet.add("direct", guarded::alice);
      fleet.add("sidecars", () -> withPassword(behind(sidecars)));
      fleet.add("balancer", () -> withPassword(behind(balancer)));

      restore(guarded);

      fleet.awaitWorking(guarded);
    }
  }

  @Test
  void certificatesWorkWithAndWithoutAPassword() {
    try (Certificates certificates = Certificates.create();
        Guarded guarded =
            Guarded.guard(
                Guarded.unguarded(threeMembers().tls(certificates).clientAuth()),
                tls(certificates, "nobody"));
        fleet) {
      makeOldAndDistant(guarded);
      Tls alice = tls(certificates, Guarded.ALICE);
      fleet.add("certificate", () -> guarded.client().tls(alice).build());
      fleet.add("password", guarded::alice);

      restore(guarded);

      fleet.awaitWorking(guarded);
    }
  }

  @Test
  void tokensAreReadAgainFromTheirFileOrSupplier() throws IOException {
    try (Guarded guarded = Guarded.start(threeMembers());
        Sidecars sidecars = Sidecars.start(guarded.cluster);
        fleet) {
      makeOldAndDistant(guarded);
      Supplier<String> issuer = () -> Guarded.aliceToken(guarded.cluster.member(0));
      Path file = Files.writeString(folder.resolve("token"), issuer.get());
      fleet.add("file", () -> guarded.client().tokenFrom(file).build());
      fleet.add("supplier", () -> guarded.client().tokenFrom(issuer).build());
      fleet.add("file, sidecars", () -> behind(sidecars).tokenFrom(file).build());
      fleet.add("supplier, sidecars", () -> behind(sidecars).tokenFrom(issuer).build());

      restore(guarded);
      Files.writeString(file, issuer.get());

      fleet.awaitWorking(guarded);
    }
  }

  @Test
  void recoversIfTheSupplierFirstReturnsTheOldTokenAfterARestore() {
    try (Guarded guarded = Guarded.start(backend.cluster().proxied());
        fleet) {
      makeOldAndDistant(guarded);
      EtcdMember member = guarded.cluster.member(0);
      String old = Guarded.aliceToken(member);
      fleet.add(
          "late",
          () -> {
            var reads = new AtomicInteger(); // the first after the restore still gets the old token
            return guarded
                .client()
                .tokenFrom(() -> reads.incrementAndGet() <= 2 ? old : Guarded.aliceToken(member))
                .build();
          });

      restore(guarded);

      fleet.awaitWorking(guarded);
    }
  }

  private EtcdClusterBuilder threeMembers() {
    return backend.cluster().members(3).proxied();
  }

  private static ConnectionBuilder<Etcd> behind(Front front) {
    ConnectionBuilder<Etcd> builder = Etcd.builder().endpoints(front.endpoint());
    front.dnsServer().ifPresent(builder::dnsServers);
    return builder;
  }

  private static Etcd withPassword(ConnectionBuilder<Etcd> builder) {
    return builder.user(Guarded.ALICE, Guarded.ALICE_PASSWORD).build();
  }

  private static Tls tls(Certificates certificates, String user) {
    CertificateFiles own = certificates.client(user);
    return Tls.builder().trust(certificates.ca()).identity(own.certificate(), own.key()).build();
  }

  private static void makeOldAndDistant(Guarded guarded) {
    try (Etcd root = guarded.root()) {
      var kv = root.kv().async().with(call -> call.idempotent(true));
      for (int done = 0; done < ENTRIES; done += 200) {
        Stream.generate(() -> kv.put("old", ""))
            .limit(200)
            .toList()
            .forEach(CompletableFuture::join);
      }
    }
    assertThat(guarded.cluster.awaitLeader().status().getRaftIndex()).isGreaterThan(ENTRIES);
    guarded.cluster.members().forEach(member -> member.proxy().delay(ONE_WAY));
  }

  private void restore(Guarded guarded) {
    restore(guarded, () -> {});
  }

  private void restore(Guarded guarded, Runnable duringOutage) {
    fleet.keepLeases();
    Path backup = folder.resolve("backup.db");
    EtcdMember leader = guarded.cluster.awaitLeader();
    leader.awaitApplied();
    leader.etcdctl("--user=root:" + Guarded.ROOT_PASSWORD, "snapshot", "save", backup.toString());
    guarded.cluster.members().forEach(EtcdMember::kill);
    fleet.requireRenewals();
    duringOutage.run();
    if (backend.version().isAtLeast(3, 6)) {
      guarded.cluster.restore(backup, "--bump-revision=1000000000", "--mark-compacted");
    } else {
      guarded.cluster.restore(backup);
    }
  }
}
