package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.integration.Guarded.ALICE;
import static dev.rondo.etcd.integration.Guarded.ALICE_PASSWORD;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.rig.BackgroundLoad;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests tokens that expire: JSON Web Tokens, which every member can verify. */
@FullRun.Scenarios
@Timeout(120)
class JwtTest {
  private static final String PROCESSES = "dev.rondo.etcd.testing.etcd.EtcdBackend#processes";

  @TempDir private static Path keys;

  @BeforeAll
  static void makeKeys() throws GeneralSecurityException, IOException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    KeyPair pair = generator.generateKeyPair();
    write("public.pem", "PUBLIC KEY", pair.getPublic().getEncoded());
    write("private.pem", "PRIVATE KEY", pair.getPrivate().getEncoded());
  }

  private static void write(String name, String what, byte[] key) throws IOException {
    Files.writeString(
        keys.resolve(name),
        "-----BEGIN "
            + what
            + "-----\n"
            + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key)
            + "\n-----END "
            + what
            + "-----\n");
  }

  private static EtcdClusterBuilder cluster(EtcdBackend backend, Duration ttl) {
    return backend
        .cluster()
        .flag(
            "--auth-token=jwt,pub-key="
                + keys.resolve("public.pem")
                + ",priv-key="
                + keys.resolve("private.pem")
                + ",sign-method=RS256,ttl="
                + ttl.toSeconds()
                + "s");
  }

  @ParameterizedTest
  @MethodSource(PROCESSES)
  void twoHundredCallsOnAnExpiredTokenLogInOnce(EtcdBackend backend) {
    var logins = new Guarded.Logins();
    try (var guarded = Guarded.start(cluster(backend, ofSeconds(4)).members(3));
        Etcd alice = guarded.client().user(ALICE, ALICE_PASSWORD).grpc(logins.tuning()).build()) {
      alice.kv().put("a/1", "x");
      try (Etcd other = guarded.client().token(token(guarded)).build()) {
        other.kv().put("a/1", "y");
        logins.lose(true); // prevents the renewal in the background
        // this token is newer, so the token of alice has expired as well
        await().until(() -> isRefused(other));
        logins.lose(false);
      }
      int before = logins.count();

      var calls =
          IntStream.range(0, 200).mapToObj(i -> alice.kv().async().put("a/x" + i, "y")).toList();
      calls.forEach(CompletableFuture::join);

      assertThat(logins.count()).isEqualTo(before + 1);
      assertThat(alice.kv().get(KeyRange.prefix("a/x")).kvs())
          .hasSize(200)
          .allMatch(kv -> kv.version() == 1);
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void callsAndWatchesWaitForTheNextTokenInAFile(EtcdBackend backend, @TempDir Path folder)
      throws IOException {
    var events = new CopyOnWriteArrayList<ConnectionEvent>();
    try (var guarded = Guarded.start(cluster(backend, Duration.ofMinutes(5)));
        Etcd root = guarded.root()) {
      Path file = Files.writeString(folder.resolve("token"), token(guarded) + "\n");
      try (Etcd alice = guarded.client().tokenFrom(file).listener(events::add).build()) {
        Revision start = alice.kv().put("a/key", "1").header().revision();
        var heard = new RecordedEvents();

        root.auth().addRole("new"); // makes all tokens outdated
        var put = alice.kv().async().put("a/key", "2");
        var watch =
            alice
                .kv()
                .async()
                .watch(KeyRange.prefix("a/"), options -> options.startRevision(start), heard);
        await()
            .until(
                () ->
                    events.stream().filter(ConnectionEvent.Retried.class::isInstance).count() > 1);
        Files.writeString(file, token(guarded) + "\n");

        put.join();
        heard.awaitChanges(2);
        assertThat(heard.told()).containsExactly("a/key=1", "a/key=2");
        assertThat(watch.join().end()).isEmpty();
      }
    }
  }

  private static String token(Guarded guarded) {
    return Guarded.aliceToken(guarded.cluster.member(0));
  }

  private static boolean isRefused(Etcd etcd) {
    EtcdException failure = catchThrowableOfType(EtcdException.class, () -> etcd.kv().get("a/1"));
    if (failure != null) {
      assertThat(failure.code()).isEqualTo(Code.INVALID_AUTH_TOKEN);
      assertThat(failure.attempts()).isEqualTo(1);
    }
    return failure != null;
  }

  @ParameterizedTest
  @MethodSource(PROCESSES)
  void renewsATokenThatARoleChangeHasInvalidated(EtcdBackend backend) {
    var logins = new Guarded.Logins();
    try (var guarded = Guarded.start(cluster(backend, Duration.ofMinutes(5)).members(3));
        Etcd root = guarded.root();
        Etcd alice = guarded.client().user(ALICE, ALICE_PASSWORD).grpc(logins.tuning()).build()) {
      alice.kv().put("a/1", "x");
      assertThat(logins.count()).isEqualTo(1);

      root.auth().grantPermission("a", Permission.readWrite(KeyRange.prefix("b/")));
      root.auth().addRole("another");
      alice.kv().put("b/1", "x");
      alice.kv().get("b/1");

      assertThat(logins.count()).isBetween(1, 2);
      assertThat(root.auth().roles()).contains("another");
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void noWriteIsAppliedTwiceThoughTokensExpireAndConnectionsAreCut(EtcdBackend backend) {
    var logins = new Guarded.Logins();
    // the tokens expire so soon that they are rejected before the client renews them
    try (var guarded = Guarded.start(cluster(backend, ofSeconds(2)).members(3).proxied());
        Etcd alice = guarded.client().user(ALICE, ALICE_PASSWORD).grpc(logins.tuning()).build()) {
      alice.awaitReady(PATIENCE);
      BackgroundLoad load = BackgroundLoad.start(alice.kv(), "a/cut/", 0, 4);

      for (int i = 0; i < 40 || logins.count() < 3; i++) {
        long calls = load.successes();
        await().pollInterval(Duration.ofMillis(5)).until(() -> load.successes() > calls + 10);
        guarded.cluster.member(i % 3).proxy().cut();
      }
      List<BackgroundLoad.LoadCall> loadCalls = load.stop();

      BackgroundLoad.unknownWrites(loadCalls);
      load.assertAppliedAtMostOnce(loadCalls);
    }
  }
}
