package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.integration.Guarded.ALICE;
import static dev.rondo.etcd.integration.Guarded.ALICE_PASSWORD;
import static dev.rondo.etcd.integration.Guarded.ROOT;
import static dev.rondo.etcd.integration.Guarded.ROOT_PASSWORD;
import static dev.rondo.etcd.kv.Compare.version;
import static dev.rondo.etcd.kv.Op.get;
import static dev.rondo.etcd.kv.Op.put;
import static dev.rondo.etcd.kv.Op.txn;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.Renewals;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.lease.LeaseState;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.run.Smoke;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the permissions of users over connections that log in by themselves. */
@Timeout(120)
class AuthTest {
  private static final String BACKENDS = "dev.rondo.etcd.testing.etcd.EtcdBackend#all";

  private static EtcdException failure(Runnable call) {
    EtcdException failure = catchThrowableOfType(EtcdException.class, call::run);
    assertThat(failure).isNotNull();
    return failure;
  }

  private static Code code(Runnable call) {
    return failure(call).code();
  }

  @Smoke
  @ParameterizedTest
  @MethodSource(BACKENDS)
  void usersCanAccessOnlyPermittedKeys(EtcdBackend backend) {
    try (var guarded = Guarded.start(backend);
        Etcd root = guarded.root();
        Etcd alice = guarded.alice()) {
      root.kv().put("public/news", "none");
      root.kv().put("secret", "x");

      alice.kv().put("a/1", "mine");
      assertThat(alice.kv().get("a/1")).isPresent();
      assertThat(alice.kv().get("public/news")).isPresent();

      EtcdException denied = failure(() -> alice.kv().put("public/news", "all well"));
      assertThat(denied.code()).isEqualTo(Code.PERMISSION_DENIED);
      assertThat(denied.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
      assertThat(denied.attempts()).isEqualTo(1);
      assertThat(code(() -> alice.kv().get("secret"))).isEqualTo(Code.PERMISSION_DENIED);
      assertThat(code(() -> alice.kv().get(KeyRange.all()))).isEqualTo(Code.PERMISSION_DENIED);
      assertThat(code(() -> alice.kv().delete("secret"))).isEqualTo(Code.PERMISSION_DENIED);
      assertThat(root.kv().get("public/news").orElseThrow().value().utf8()).isEqualTo("none");

      root.auth().revokePermission("a", KeyRange.prefix("public/"));
      assertThat(code(() -> alice.kv().get("public/news"))).isEqualTo(Code.PERMISSION_DENIED);
      root.auth().grantPermission("a", Permission.readWrite(KeyRange.prefix("public/")));
      alice.kv().put("public/news", "all well");
    }
  }

  @ParameterizedTest
  @MethodSource(BACKENDS)
  void aTransactionIsDeniedAsAWhole(EtcdBackend backend) {
    try (var guarded = Guarded.start(backend);
        Etcd root = guarded.root();
        Etcd alice = guarded.alice()) {
      Runnable writing = () -> alice.kv().txn(Txn.of(put("a/x", "x"), put("secret", "x")));
      Runnable compared =
          () -> alice.kv().txn(Txn.when(version("secret").isEqualTo(0)).then(put("a/x", "x")));
      Runnable reading = () -> alice.kv().txn(Txn.of(get("secret")));

      assertThat(code(writing)).isEqualTo(Code.PERMISSION_DENIED);
      assertThat(code(compared)).isEqualTo(Code.PERMISSION_DENIED);
      assertThat(code(reading)).isEqualTo(Code.PERMISSION_DENIED);
      assertThat(failure(() -> alice.kv().txn(Txn.of(put("a/x", "x"), get("secret")))).outcome())
          .isEqualTo(WriteOutcome.NOT_APPLIED);
      assertThat(failure(() -> alice.kv().putIfAbsent("secret", "x")).outcome())
          .isEqualTo(WriteOutcome.NOT_APPLIED);
      assertThat(root.kv().get(KeyRange.all()).count()).isZero();
      alice.kv().txn(Txn.of(put("a/x", "x"), txn(Txn.of(get("a/1")))));
    }
  }

  @ParameterizedTest
  @MethodSource(BACKENDS)
  void aWrongPasswordOrAnUnknownUserFailsEveryCallWithoutALoginStorm(EtcdBackend backend) {
    var logins = new Guarded.Logins();
    try (var guarded = Guarded.start(backend);
        Etcd wrong = guarded.client().user(ALICE, "guess").grpc(logins.tuning()).build();
        Etcd unknown = guarded.client().user("bob", "guess").build()) {
      long start = System.nanoTime();
      var calls = IntStream.range(0, 500).mapToObj(i -> wrong.kv().async().get("a/1")).toList();

      calls.forEach(call -> assertThat(code(() -> joined(call))).isEqualTo(Code.AUTH_FAILED));

      long halves = Duration.ofNanos(System.nanoTime() - start).toMillis() / 500;
      assertThat(logins.count()).isBetween(1, 1 + (int) halves);
      assertThat(code(() -> unknown.kv().put("a/1", "x"))).isEqualTo(Code.AUTH_FAILED);
    }
  }

  @ParameterizedTest
  @MethodSource(BACKENDS)
  void unusableCredentialsFailCallsWithTheMatchingErrorCode(EtcdBackend backend) {
    try (var guarded = Guarded.start(backend);
        Etcd root = guarded.root();
        Etcd nobody = guarded.client().build();
        Etcd stale = guarded.client().token("stale.1").build();
        Etcd bob = guarded.client().user("bob", "guess").build()) {
      root.auth().addUserWithoutPassword("bob");
      LeaseId lease = root.leases().grant(ofSeconds(60)).id();

      assertAllFail(bob, Code.AUTH_FAILED);
      assertAllFail(nobody, Code.USER_EMPTY);
      assertAllFail(stale, Code.INVALID_AUTH_TOKEN);

      assertThat(code(() -> bob.leases().keep(lease))).isEqualTo(Code.AUTH_FAILED);
      if (backend.version().isAtLeast(3, 7)) { // older ones may renew leases for everybody
        assertThat(code(() -> nobody.leases().keep(lease))).isEqualTo(Code.USER_EMPTY);
      }
    }
  }

  /** The timeout is too short for ten more attempts to create a watch. */
  private static void assertAllFail(Etcd etcd, Code expected) {
    var kv = etcd.kv().with(call -> call.timeout(ofSeconds(3)));
    KeyRange range = KeyRange.prefix("a/");
    assertThat(code(() -> etcd.kv().put("a/1", "x"))).as("put").isEqualTo(expected);
    assertThat(code(() -> kv.watch(range, batch -> {}))).as("watch").isEqualTo(expected);
    assertThat(code(() -> kv.cache(range))).as("cache").isEqualTo(expected);
  }

  private static <T> void joined(CompletableFuture<T> call) {
    try {
      call.join();
    } catch (CompletionException e) {
      throw (EtcdException) e.getCause();
    }
  }

  @ParameterizedTest
  @MethodSource(BACKENDS)
  void aClientWithCredentialsKeepsWorkingAsAuthIsEnabledAndDisabled(EtcdBackend backend) {
    var logins = new Guarded.Logins();
    var events = new CopyOnWriteArrayList<ConnectionEvent>();
    try (var cluster = Guarded.unguarded(backend.cluster());
        Etcd root =
            Etcd.builder()
                .endpoints(cluster.endpoints())
                .user(ROOT, ROOT_PASSWORD)
                .grpc(logins.tuning())
                .listener(events::add)
                .build()) {
      root.kv().put("k", "1");
      root.kv().put("k", "2");
      assertThat(logins.count()).isEqualTo(1);

      root.auth().addUser(ROOT, ROOT_PASSWORD);
      root.auth().grantRole(ROOT, "root");
      root.auth().enable();
      root.kv().put("k", "3"); // needs a login
      root.auth().disable();
      root.kv().put("k", "4"); // with a token that is no longer needed
      root.auth().enable();
      root.kv().put("k", "5");

      assertThat(root.kv().get("k").orElseThrow().version()).isEqualTo(5);
      // etcd 3.4 rejects a token while authentication is off, so the client may log in more often
      assertThat(logins.count()).as("after %s", events).isBetween(2, 4);
    }
  }

  @ParameterizedTest
  @MethodSource(BACKENDS)
  void callsFailAfterThePasswordIsChangedOrTheUserIsDeleted(EtcdBackend backend) {
    try (var guarded = Guarded.start(backend);
        Etcd root = guarded.root();
        Etcd alice = guarded.alice()) {
      alice.kv().put("a/1", "x");
      root.auth().changePassword(ALICE, "another");

      assertThat(code(() -> alice.kv().put("a/1", "y"))).isEqualTo(Code.AUTH_FAILED);

      root.auth().changePassword(ALICE, ALICE_PASSWORD);
      await().ignoreExceptions().until(() -> alice.kv().put("a/1", "y") != null);
      root.auth().deleteUser(ALICE);
      assertThat(code(() -> alice.kv().put("a/1", "z"))).isEqualTo(Code.AUTH_FAILED);
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void callsWatchesAndLeasesSurviveCredentialRotationServerFirstOrFileFirst(
      EtcdBackend backend, @TempDir Path folder) throws IOException {
    Path user = Files.writeString(folder.resolve("user"), ALICE + "\n");
    Path password = Files.writeString(folder.resolve("password"), ALICE_PASSWORD + "\n");
    var logins = new Guarded.Logins();
    try (var guarded = Guarded.start(backend.cluster().proxied());
        Etcd root =
            Etcd.builder()
                .endpoints(guarded.cluster.member(0).directEndpoint())
                .user(ROOT, ROOT_PASSWORD)
                .build();
        Etcd service = guarded.client().userFrom(user, password).grpc(logins.tuning()).build();
        // The lease must outlast both rotations, during which no credentials are valid.
        var lease = service.leases().keep(ofSeconds(20))) {
      var heard = new RecordedEvents();
      var watch = service.kv().watch(KeyRange.prefix("a/"), heard);

      root.auth().changePassword(ALICE, "second"); // the server first
      guarded.cluster.member(0).proxy().cut(); // so that the streams need a new token as well
      await().until(() -> logins.count() >= 2);
      var first = service.kv().async().put("a/key", "1", put -> put.lease(lease.id()));
      Files.writeString(password, "second\n");
      first.join();
      heard.awaitChanges(1);

      Files.writeString(user, "bob\n"); // the file first
      root.auth().deleteUser(ALICE);
      int before = logins.count();
      var second = service.kv().async().put("a/key", "2", put -> put.lease(lease.id()));
      await().until(() -> logins.count() >= before + 2); // so one was refused
      root.auth().addUser("bob", "not yet");
      root.auth().grantRole("bob", "a");
      root.auth().changePassword("bob", "second");
      second.join();

      heard.awaitChanges(2);
      assertThat(heard.told()).containsExactly("a/key=1", "a/key=2");
      assertThat(watch.end()).isEmpty();
      Renewals.awaitConfirmed(lease);
    }
  }

  @ParameterizedTest
  @MethodSource(BACKENDS)
  void callsSucceedWhileUsersAndRolesAreChanged(EtcdBackend backend) {
    try (var guarded = Guarded.start(backend.cluster().members(3));
        Etcd root = guarded.root();
        Etcd alice = guarded.alice()) {
      AtomicBoolean isOver = new AtomicBoolean();
      var writes =
          CompletableFuture.supplyAsync(
              () -> {
                int done = 0;
                while (!isOver.get()) {
                  alice.kv().put("a/counter", "x");
                  alice.kv().get("a/counter");
                  done++;
                }
                return done;
              });

      for (int i = 0; i < 20; i++) {
        root.auth().addUser("user-" + i, "x");
        root.auth().addRole("role-" + i);
        root.auth().grantRole("user-" + i, "role-" + i);
        root.auth().deleteUser("user-" + i);
      }
      isOver.set(true);

      int done = writes.join();
      assertThat(done).isPositive();
      assertThat(alice.kv().get("a/counter").orElseThrow().version()).isEqualTo(done);
    }
  }

  @Measured
  @ParameterizedTest
  @MethodSource(BACKENDS)
  void leasesAreGrantedKeptAndRevokedByUsers(EtcdBackend backend) {
    try (var guarded = Guarded.start(backend);
        Etcd root = guarded.root();
        Etcd alice = guarded.alice()) {
      var changes = new CopyOnWriteArrayList<LeaseState>();
      var lease = alice.leases().keep(ofSeconds(10));
      lease.onStateChange(status -> changes.add(status.state()));
      alice.kv().put("a/here", "x", put -> put.lease(lease.id()));

      Renewals.awaitAtEtcd(alice.leases(), lease.id());
      assertThat(changes).doesNotContain(LeaseState.EXPIRED_UNCONFIRMED, LeaseState.LOST);
      Timed.check(() -> assertThat(changes).isEmpty());
      assertThat(alice.leases().timeToLiveWithKeys(lease.id()).orElseThrow().keys()).hasSize(1);
      lease.close();
      assertThat(alice.kv().get("a/here")).isEmpty();

      var others = root.leases().grant(ofSeconds(60));
      root.kv().put("secret", "x", put -> put.lease(others.id()));
      assertThat(code(() -> alice.leases().revoke(others.id()))).isEqualTo(Code.PERMISSION_DENIED);
    }
  }

  @ParameterizedTest
  @MethodSource(BACKENDS)
  void defragmentationRequiresRoot(EtcdBackend backend) {
    try (var guarded = Guarded.start(backend);
        Etcd root = guarded.root();
        Etcd alice = guarded.alice()) {
      Endpoint endpoint = Endpoint.parse(guarded.cluster.endpoints().get(0));

      root.maintenance().defragment(endpoint);

      assertThat(code(() -> alice.maintenance().defragment(endpoint)))
          .isEqualTo(Code.PERMISSION_DENIED);
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#real")
  void snapshotsRequireRoot(EtcdBackend backend, @TempDir Path folder) {
    try (var guarded = Guarded.start(backend);
        Etcd root = guarded.root();
        Etcd alice = guarded.alice()) {
      Endpoint endpoint = Endpoint.parse(guarded.cluster.endpoints().get(0));

      var snapshot = root.maintenance().snapshot(endpoint, folder.resolve("backup.db"));

      assertThat(snapshot.size()).isPositive();
      assertThat(code(() -> alice.maintenance().snapshot(endpoint, folder.resolve("other.db"))))
          .isEqualTo(Code.PERMISSION_DENIED);
    }
  }

  @ParameterizedTest
  @MethodSource(BACKENDS)
  void twoHundredCallsShareOneLoginAfterAMemberThatKnewTheTokenWasRestarted(EtcdBackend backend) {
    var logins = new Guarded.Logins();
    try (var guarded = Guarded.start(backend.cluster().members(3));
        Etcd alice =
            guarded
                .client()
                .user(ALICE, ALICE_PASSWORD)
                .policy(PickPolicy.ROUND_ROBIN) // so that writes go to the restarted member as well
                .grpc(logins.tuning())
                .build()) {
      alice.kv().put("a/1", "x");
      assertThat(logins.count()).isEqualTo(1);
      var accepting = new HashSet<MemberId>();
      await()
          .until(
              () -> {
                accepting.add(alice.kv().get(KeyRange.prefix("a/")).header().memberId());
                return accepting.size() == 3;
              });
      var member = guarded.cluster.followers().get(0);
      // a clean stop, so that the member does not find the login in its log after the restart
      member.stop();
      member.restart();
      member.awaitReady();
      await().until(() -> isConnectedToAll(alice));

      var calls =
          IntStream.range(0, 200).mapToObj(i -> alice.kv().async().put("a/" + i, "y")).toList();
      calls.forEach(CompletableFuture::join);
      await("the restarted member serves, after a login in the background")
          .until(
              () ->
                  alice.kv().get(KeyRange.prefix("a/")).header().memberId().value() == member.id());

      assertThat(logins.count()).isEqualTo(2);
      for (int i = 0; i < 200; i++) {
        assertThat(alice.kv().get("a/" + i).orElseThrow().version()).isEqualTo(i == 1 ? 2 : 1);
      }
    }
  }

  private static boolean isConnectedToAll(Etcd etcd) {
    return AllConnected.of(etcd.connection());
  }
}
