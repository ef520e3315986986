package dev.rondo.etcd.integration.login;

import static dev.rondo.etcd.integration.Guarded.ALICE;
import static dev.rondo.etcd.integration.Guarded.ALICE_PASSWORD;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.rig.BackgroundLoad;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that clients with a narrow role neither fill etcd's log nor raise its alerts. */
@FullRun.Scenarios
@Timeout(180)
class QuietFleetTest {
  private static final int CLIENTS = Lengths.of(4, 20);
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final double ALERT = 0.01;
  private static final String REFUSED = "invalid auth token";

  /** What etcd logs whenever the machine is busy, and the second line of a refused JWT. */
  private static final Pattern NOT_OURS =
      Pattern.compile("took too long|request stats|out-of-date read index|failed to parse a JWT");

  private final Guarded.Logins logins = new Guarded.Logins();
  private final List<Etcd> fleet = new ArrayList<>();
  @AutoClose private final Certificates certificates = Certificates.create();
  @RegisterExtension final CapturedLog log = new CapturedLog();
  @TempDir private Path folder;

  static Stream<Arguments> setups() {
    EtcdBackend secretive = EtcdBackend.ofVersion("3.6.8");
    if (!Lengths.areFull()) {
      return Stream.of(
          Arguments.of(secretive, false, true),
          Arguments.of(EtcdBackend.ofVersion("3.7"), true, false));
    }
    return Stream.of(EtcdBackend.ofVersion("3.5"), secretive, EtcdBackend.ofVersion("3.7"))
        .flatMap(
            etcd -> IntStream.range(0, 4).mapToObj(i -> Arguments.of(etcd, i % 2 == 1, i >= 2)));
  }

  @AfterEach
  void closeClients() {
    fleet.forEach(Etcd::close);
  }

  @ParameterizedTest(name = "{0}, JWT: {1}, mutual TLS: {2}")
  @MethodSource("setups")
  void manyClientsCauseNoEtcdWarningsExceptForExpiredTokens(
      EtcdBackend backend, boolean isJwt, boolean isTls) throws IOException {
    EtcdClusterBuilder builder =
        backend.cluster().members(3).electionTimeout(Duration.ofSeconds(3));
    if (isJwt) {
      builder.flag(JwtKey.in(folder).flag(TTL));
    }
    if (isTls) {
      builder.tls(certificates).clientAuth();
    }
    try (Guarded guarded = Guarded.guard(Guarded.unguarded(builder), isTls ? tls() : null)) {
      guarded.cluster.members().forEach(EtcdMember::awaitApplied);
      var views = guarded.cluster.members().stream().map(OperatorView::new).toList();

      for (int i = 0; i < CLIENTS; i++) {
        Etcd etcd = guarded.client().user(ALICE, ALICE_PASSWORD).grpc(logins.tuning()).build();
        fleet.add(etcd);
        etcd.kv().watch(KeyRange.prefix("a/"), batch -> {});
      }
      Sleep.of(TTL.multipliedBy(3));
      // Without a token, etcd would take a heartbeat for a read by the name in the certificate.
      int expiries = isJwt && isTls ? 4 : 0;
      assertThat(logins.count())
          .as("logins of idle clients")
          .isBetween(CLIENTS, CLIENTS * (1 + expiries));
      assertOnlyRefusals(views, isJwt ? logins.count() : 0);
      workFor(Lengths.of(Duration.ofSeconds(2), TTL.multipliedBy(2)));

      System.out.printf(
          "%s, JWT %s, TLS %s: %d logins, logged %s, failed %s%n",
          backend,
          isJwt,
          isTls,
          logins.count(),
          warnings(views).stream().collect(Collectors.toMap(text -> text, text -> 1, Integer::sum)),
          views.stream().map(OperatorView::failedShares).toList());
      assertOnlyRefusals(views, isJwt ? logins.count() : 0);
      assertThat(views)
          .flatMap(view -> view.failedShares().values())
          .allMatch(share -> share < ALERT);
    }
  }

  @Test
  void aWatchBecomesStaleAndLogsWhyIfItsHeartbeatLoginIsRejected() throws IOException {
    EtcdClusterBuilder builder =
        EtcdBackend.ofVersion("3.7")
            .cluster()
            .flag(JwtKey.in(folder).flag(TTL))
            .tls(certificates)
            .clientAuth();
    try (Guarded guarded = Guarded.guard(Guarded.unguarded(builder), tls());
        Etcd root = guarded.root();
        Etcd alice = guarded.alice()) {
      Watch watch = alice.kv().watch(KeyRange.prefix("a/"), batch -> {});

      root.auth().changePassword(ALICE, "another".toCharArray());
      await().until(() -> watch.state() == WatchState.STALE);

      assertThat(log.text())
          .containsOnlyOnce("cannot authenticate for watch heartbeats")
          .containsOnlyOnce("watches and caches may be out of date");

      root.auth().changePassword(ALICE, ALICE_PASSWORD.toCharArray());
      await().until(() -> watch.state() == WatchState.ACTIVE);
    }
  }

  @Test
  @FullRun.BeforeRelease
  void hedgedReadsDoNotCountAsFailedRequestsInEtcdMetrics() {
    try (EtcdCluster cluster = EtcdBackend.ofVersion("3.5").cluster().members(3).start();
        Etcd etcd =
            Etcd.builder().endpoints(cluster.endpoints()).liveness(PATIENCE, PATIENCE).build();
        BackgroundLoad load = BackgroundLoad.start(etcd.kv(), "a/", 4, 0)) {
      EtcdMember follower = cluster.followers().get(0);
      var view = new OperatorView(follower);

      follower.throttle(Duration.ofMillis(920), Duration.ofSeconds(1));
      Sleep.of(Duration.ofSeconds(10));

      BackgroundLoad.assertNoReadFailed(load.stop());
      assertThat(view.failedShares()).isEmpty();
    }
  }

  /** Returns settings with a certificate whose name is no user of etcd. */
  private Tls tls() {
    CertificateFiles client = certificates.client();
    return Tls.builder()
        .trust(certificates.ca())
        .identity(client.certificate(), client.key())
        .build();
  }

  private void workFor(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    while (System.nanoTime() - end < 0) {
      fleet.stream()
          .map(etcd -> etcd.kv().async())
          .map(kv -> kv.put("a/key", "value").thenCompose(put -> kv.get("a/key")))
          .toList()
          .forEach(CompletableFuture::join);
      Sleep.of(Duration.ofMillis(20));
    }
  }

  private static List<String> warnings(List<OperatorView> views) {
    return views.stream().flatMap(view -> view.warnings().stream()).toList();
  }

  /** Each member may refuse each token once. */
  private static void assertOnlyRefusals(List<OperatorView> views, int expiredTokens) {
    for (OperatorView view : views) {
      assertThat(view.warnings())
          .filteredOn(NOT_OURS.asPredicate().negate())
          .allMatch(REFUSED::equals)
          .hasSizeLessThanOrEqualTo(expiredTokens);
    }
  }
}
