package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.GET;
import static dev.rondo.etcd.balancer.ConnectionTest.PUT;
import static dev.rondo.etcd.balancer.ConnectionTest.awaitAllInUse;
import static dev.rondo.etcd.balancer.ConnectionTest.connected;
import static dev.rondo.etcd.balancer.GuardedServers.PASSWORD;
import static dev.rondo.etcd.balancer.GuardedServers.USER;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.TokenRejection;
import dev.rondo.etcd.testing.ScriptedCall;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.SystemTexts;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthenticateRequest;
import dev.rondo.etcd.wire.AuthenticateResponse;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests calls with password authentication, against two servers that require a token. */
@Timeout(30)
@Slow
class LoggedInCallsTest {
  private final GuardedServers servers = new GuardedServers(2);
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
  private final Connection connection =
      Connection.builder()
          .endpoints(servers.urls())
          .user(USER, PASSWORD)
          // With the default times, a brief CPU stall would cause a login to be retried.
          .liveness(PATIENCE, PATIENCE)
          .policy(
              // This policy sends no hedged reads and no reads to compare the members' latency.
              PickPolicy.ROUND_ROBIN)
          .listener(events::add)
          .build();

  @BeforeEach
  void connectAll() {
    await().until(() -> connected(connection) == 2);
  }

  @AfterEach
  void close() {
    connection.close();
    servers.close();
  }

  private CompletableFuture<RangeResponse> get() {
    return get(Calls.over(connection));
  }

  private static CompletableFuture<RangeResponse> get(Calls calls) {
    return calls.call(GET, RangeRequest.getDefaultInstance(), response -> response);
  }

  private static Calls within(Calls calls, Duration timeout) {
    return calls.with(calls.settings().with(call -> call.timeout(timeout)));
  }

  private CompletableFuture<PutResponse> put(String key) {
    return Calls.over(connection)
        .call(
            PUT,
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build(),
            response -> response);
  }

  private Stream<ScriptedCall<RangeRequest, RangeResponse>> gets() {
    return servers.all().stream().flatMap(server -> server.calls(KVGrpc.getRangeMethod()).stream());
  }

  private List<ScriptedCall<AuthenticateRequest, AuthenticateResponse>> logins() {
    return servers.all().stream()
        .flatMap(server -> server.calls(AuthGrpc.getAuthenticateMethod()).stream())
        .toList();
  }

  /** Makes the servers leave logins unanswered, so that the test can respond to them later. */
  private void holdLogins() {
    servers
        .all()
        .forEach(server -> server.on(AuthGrpc.getAuthenticateMethod(), (request, call) -> {}));
  }

  private void failLogins(Status status) {
    servers
        .all()
        .forEach(
            server ->
                server.on(AuthGrpc.getAuthenticateMethod(), (request, call) -> call.fail(status)));
  }

  private static EtcdException failure(CompletableFuture<?> call) {
    return catchThrowableOfType(EtcdException.class, () -> Blocking.await(call));
  }

  @Test
  void theFirstCallLogsInAndAllCarryTheToken() {
    assertThat(servers.logins()).isZero();

    IntStream.range(0, 10).forEach(i -> Blocking.await(get()));

    assertThat(servers.logins()).isEqualTo(1);
    assertThat(logins().get(0).headers().containsKey(GuardedServers.TOKEN)).isFalse();
    assertThat(gets()).hasSize(10).extracting(GuardedServers::token).containsOnly("token-1");
  }

  @Test
  void manyCallsAtOnceShareOneLogin() {
    var calls = IntStream.range(0, 200).mapToObj(i -> get()).toList();

    calls.forEach(Blocking::await);

    assertThat(servers.logins()).isEqualTo(1);
  }

  @Test
  void twoHundredCallsOnAnExpiredTokenLogInOnce() {
    Blocking.await(get());
    servers.expire();

    var calls = IntStream.range(0, 200).mapToObj(i -> get()).toList();
    calls.forEach(Blocking::await);

    assertThat(servers.logins()).isEqualTo(2);
  }

  @Test
  void aWriteWithAnExpiredTokenIsRetriedWithoutFailoverAndAppliedOnce() {
    Blocking.await(put("a"));
    servers.settleToken(connection);
    servers.expire();

    Blocking.await(put("b"));

    assertThat(servers.writes).containsExactly("a", "b");
    await()
        .untilAsserted(
            () ->
                assertThat(events)
                    .contains(new ConnectionEvent.Retried("put", 2, Code.INVALID_AUTH_TOKEN)));
    assertThat(events).noneMatch(event -> event instanceof ConnectionEvent.Rotated);
  }

  @ParameterizedTest
  @CsvSource({
    "INVALID_ARGUMENT, etcdserver: revision of auth store is old, AUTH_OLD_REVISION",
    "UNKNOWN, auth: revision in header is old, AUTH_OLD_REVISION",
    "INVALID_ARGUMENT, etcdserver: user name is empty, USER_EMPTY"
  })
  void failsWithTheServersCodeIfRenewedTokensAreAlsoRejected(
      Status.Code grpc, String text, Code code) {
    for (ScriptedServer server : servers.all()) {
      server.on(
          KVGrpc.getPutMethod(),
          (request, call) -> call.fail(grpc.toStatus().withDescription(text)));
    }

    EtcdException failure = failure(put("a"));

    assertThat(failure.code()).isEqualTo(code);
    assertThat(failure).isExactlyInstanceOf(EtcdException.class).hasMessageContaining(text);
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(failure.attempts()).isEqualTo(1 + TokenRejection.MAX_TOKEN_RENEWALS);
    assertThat(servers.logins()).isEqualTo(1 + TokenRejection.MAX_TOKEN_RENEWALS);
  }

  @ParameterizedTest
  @CsvSource({
    "UNAUTHENTICATED, etcdserver: invalid auth token",
    "UNKNOWN, auth: invalid auth token"
  })
  void logsInAtMostOnceASecondIfAllMembersRejectEveryToken(Status.Code grpc, String text) {
    for (ScriptedServer server : servers.all()) {
      server.on(
          KVGrpc.getRangeMethod(),
          (request, call) -> call.fail(grpc.toStatus().withDescription(text)));
    }

    EtcdException failure = failure(get(within(Calls.over(connection), Duration.ofSeconds(4))));

    // The code is not an authentication error, because every login has succeeded.
    assertThat(failure.code()).isEqualTo(Code.UNAVAILABLE);
    assertThat(failure).isExactlyInstanceOf(EtcdException.class).hasMessageContaining(text);
    assertThat(servers.logins()).isBetween(1, 4);
  }

  @Test
  void aLateRejectionOfAnOldTokenTriggersNoNewLogin() {
    Blocking.await(get());
    servers.expire();
    for (ScriptedServer server : servers.all()) {
      server.on(KVGrpc.getPutMethod(), (request, call) -> {});
    }
    var late = put("late");
    await().until(() -> heldPuts() == 1);
    Blocking.await(get());
    assertThat(servers.logins()).isEqualTo(2);

    var held = puts().findFirst().orElseThrow();
    assertThat(GuardedServers.token(held)).isEqualTo("token-1");
    for (ScriptedServer server : servers.all()) {
      server.on(
          KVGrpc.getPutMethod(), (request, call) -> call.reply(PutResponse.getDefaultInstance()));
    }
    held.fail(GuardedServers.INVALID_TOKEN);
    Blocking.await(late);
    Blocking.await(get());

    assertThat(servers.logins()).isEqualTo(2);
    assertThat(puts())
        .extracting(GuardedServers::token)
        .containsExactlyInAnyOrder("token-1", "token-2");
  }

  private Stream<ScriptedCall<PutRequest, PutResponse>> puts() {
    return servers.all().stream().flatMap(server -> server.calls(KVGrpc.getPutMethod()).stream());
  }

  private long heldPuts() {
    return puts().filter(call -> !call.requests().isEmpty()).count();
  }

  @Test
  void aRejectedLoginFailsAllWaitingCallsWithItsCode() {
    holdLogins();
    var calls = IntStream.range(0, 100).mapToObj(i -> get()).toList();
    await().until(() -> servers.logins() == 1);

    logins().get(0).fail(GuardedServers.AUTH_FAILED);

    assertThat(calls)
        .allSatisfy(
            call -> {
              EtcdException failure = failure(call);
              assertThat(failure.code()).isEqualTo(Code.AUTH_FAILED);
              assertThat(failure.attempts()).isZero();
              assertThat(failure)
                  .hasMessageStartingWith("get: not logged in: etcdserver: authentication")
                  .hasCauseInstanceOf(EtcdException.class);
            });
    assertThat(servers.logins()).isEqualTo(1);
    assertThat(gets()).isEmpty();
  }

  @Test
  void aRefusedPasswordFailsLaterCallsAndIsSentAtMostEveryHalfSecond() {
    failLogins(GuardedServers.AUTH_FAILED);
    long start = System.nanoTime();

    for (int i = 0; i < 20; i++) {
      assertThat(failure(get()).code()).isEqualTo(Code.AUTH_FAILED);
    }

    long halves = Duration.ofNanos(System.nanoTime() - start).toMillis() / 500;
    assertThat(servers.logins()).isBetween(1, 1 + (int) halves);
    assertThat(gets()).isEmpty();
  }

  @Test
  @Measured
  void callsSucceedSoonAfterTheServerStartsAcceptingThePassword() {
    failLogins(GuardedServers.AUTH_FAILED);
    assertThat(failure(get()).code()).isEqualTo(Code.AUTH_FAILED);

    for (ScriptedServer server : servers.all()) {
      server.on(AuthGrpc.getAuthenticateMethod(), servers::logIn);
    }

    await()
        .atMost(Timed.limit(Duration.ofSeconds(5)))
        .ignoreExceptions()
        .until(() -> Blocking.await(get()), answer -> true);
  }

  @Test
  void cancellingAWaitingCallDoesNotCancelTheSharedLogin() {
    holdLogins();
    var first = get();
    var second = get();
    await().until(() -> servers.logins() == 1);

    first.cancel(true);
    assertThat(logins().get(0).isCancelled()).isFalse();
    servers.logIn(logins().get(0).requests().get(0), logins().get(0));

    Blocking.await(second);
    assertThat(gets()).hasSize(1);
    assertThat(servers.logins()).isEqualTo(1);
  }

  @Test
  void aWaitingCallFailsAtItsDeadlineWhileTheLoginContinues() {
    holdLogins();

    EtcdException failure = failure(get(within(Calls.over(connection), Duration.ofMillis(300))));

    assertThat(failure.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(failure).hasMessageStartingWith("get: not logged in within 300 ms");
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(logins()).singleElement().matches(login -> !login.isCancelled());
    var second = get();
    servers.logIn(logins().get(0).requests().get(0), logins().get(0));
    Blocking.await(second);
    assertThat(servers.logins()).isEqualTo(1);
  }

  @Test
  void aLoginFailsOverToTheNextEndpoint() {
    servers
        .get(0)
        .on(
            AuthGrpc.getAuthenticateMethod(),
            (request, call) ->
                call.fail(Status.UNAVAILABLE.withDescription("etcdserver: no leader")));

    awaitAllInUse(connection); // this makes calls, so the client logs in
    int before = servers.get(1).received(AuthGrpc.getAuthenticateMethod()).size();

    for (int i = 0; i < 2; i++) { // one of the two logins goes to the failing server first
      servers.expire();
      Blocking.await(get());
    }

    assertThat(servers.get(0).received(AuthGrpc.getAuthenticateMethod())).isNotEmpty();
    assertThat(servers.get(1).received(AuthGrpc.getAuthenticateMethod())).hasSize(before + 2);
  }

  @Test
  void aCallReportsTheConnectionErrorIfNoEndpointIsReachable() {
    servers.all().forEach(ScriptedServer::stop);
    await().until(() -> connected(connection) == 0);

    EtcdException failure = failure(get(within(Calls.over(connection), Duration.ofMillis(300))));

    assertThat(failure.code()).isEqualTo(Code.UNAVAILABLE);
    assertThat(failure)
        .hasMessageStartingWith("get: no endpoint could be reached within 300 ms")
        .hasMessageContaining(SystemTexts.CONNECTION_REFUSED);
  }

  @Test
  void callsCarryNoTokenWhileAuthIsDisabledAndLogInOnceItIsEnabled() {
    failLogins(
        Status.FAILED_PRECONDITION.withDescription("etcdserver: authentication is not enabled"));
    for (ScriptedServer server : servers.all()) {
      server.on(
          KVGrpc.getPutMethod(), (request, call) -> call.reply(PutResponse.getDefaultInstance()));
    }
    Blocking.await(put("a"));
    Blocking.await(put("b"));
    assertThat(servers.logins()).isEqualTo(1);
    assertThat(puts()).extracting(GuardedServers::token).containsOnlyNulls();

    for (ScriptedServer server : servers.all()) {
      server.on(AuthGrpc.getAuthenticateMethod(), servers::logIn);
    }
    Blocking.await(get()); // the server requires a user now

    assertThat(servers.logins()).isEqualTo(2);
  }

  @Test
  void aPinnedCallRenewsAnExpiredToken() {
    Calls pinned = Calls.over(connection).at(Endpoint.parse(servers.urls().get(1)));
    servers.settleToken(connection);
    servers.expire();

    Blocking.await(get(pinned));

    assertThat(servers.get(1).calls(KVGrpc.getRangeMethod()))
        .extracting(GuardedServers::token)
        .containsExactly("token-1", "token-1", "token-2");
    assertThat(servers.get(0).calls(KVGrpc.getRangeMethod())).as("before the expiry").hasSize(1);
  }

  @Test
  void closeFailsACallThatWaitsForALogin() {
    holdLogins();
    var waiting = get();
    await().until(() -> servers.logins() == 1);

    connection.close();

    EtcdException failure = failure(waiting);
    assertThat(failure.code()).isEqualTo(Code.CLOSED);
    assertThat(failure).hasMessage("get: the client was closed");
  }

  /**
   * Starts a graceful close on another thread, and returns once the connection rejects new calls.
   */
  private CompletableFuture<Boolean> beginToClose() {
    var closed = CompletableFuture.supplyAsync(() -> connection.close(Duration.ofSeconds(20)));
    await().until(() -> connection.outageReason().isPresent());
    assertThat(failure(get()).code()).isEqualTo(Code.CLOSED);
    return closed;
  }

  @Test
  void aGracefulCloseLetsCallsLogInAndFinish() throws Exception {
    holdLogins();
    var waiting = get();
    await().until(() -> servers.logins() == 1);

    var closed = beginToClose();
    servers.logIn(logins().get(0).requests().get(0), logins().get(0));

    Blocking.await(waiting);
    assertThat(closed.get()).isTrue();
  }

  @Test
  void aGracefulCloseDoesNotAwaitALoginThatNoCallNeeds() {
    holdLogins();
    var waiting = get();
    await().until(() -> servers.logins() == 1);

    waiting.cancel(true);

    assertThat(connection.close(Duration.ofSeconds(3))).isTrue();
  }

  @Test
  void aGracefulCloseLetsACallRenewItsToken() throws Exception {
    servers.settleToken(connection);
    for (ScriptedServer server : servers.all()) {
      server.on(KVGrpc.getPutMethod(), (request, call) -> {});
    }
    var write = put("a");
    await().until(() -> heldPuts() == 1);

    var closed = beginToClose();
    for (ScriptedServer server : servers.all()) {
      server.on(
          KVGrpc.getPutMethod(), (request, call) -> call.reply(PutResponse.getDefaultInstance()));
    }
    puts().forEach(call -> call.fail(GuardedServers.INVALID_TOKEN));

    Blocking.await(write);
    assertThat(closed.get()).isTrue();
    assertThat(servers.logins()).isEqualTo(2);
  }

  @Test
  void doesNotLogInIfNoUserIsConfigured() {
    try (Connection nobody = Connection.builder().endpoints(servers.urls()).build()) {
      EtcdException failure = failure(get(Calls.over(nobody)));

      assertThat(failure.code()).isEqualTo(Code.USER_EMPTY);
      assertThat(failure.attempts()).isEqualTo(1);
      assertThat(servers.logins()).isZero();
    }
  }

  @Test
  void aFixedTokenIsTriedOnEachMemberAndNeverRenewed() {
    try (Connection fixed =
        Connection.builder().endpoints(servers.urls()).token("from-elsewhere").build()) {
      await().until(() -> connected(fixed) == 2);

      EtcdException failure = failure(get(Calls.over(fixed)));

      assertThat(failure.code()).isEqualTo(Code.INVALID_AUTH_TOKEN);
      assertThat(failure.attempts()).isEqualTo(2);
      assertThat(gets())
          .extracting(GuardedServers::token)
          .containsExactly("from-elsewhere", "from-elsewhere");
      assertThat(servers.logins()).isZero();
    }
  }

  @Test
  void aUserAndATokenExcludeEachOther() {
    assertThatThrownBy(() -> Connection.builder().user("a", "b").token("c"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage(
            "a user and a token cannot be combined, but the builder was given both"
                + " user(...) and token(...); remove one of them");
    assertThatThrownBy(() -> Connection.builder().token("c").user("a", "b".toCharArray()))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void rejectsAnEmptyOrMalformedUserPasswordOrToken() {
    Map<Runnable, String> mistakes =
        Map.of(
            () -> Connection.builder().user("", "b"),
            "user must not be empty",
            () -> Connection.builder().user("a", new char[0]),
            "password must not be empty",
            () -> Connection.builder().user("a", new char[] {'x', '\ud800'}),
            "password contains an unpaired surrogate",
            () -> Connection.builder().token(""),
            "token must not be empty",
            () -> Connection.builder().token("clé"),
            "token must contain only visible ASCII characters",
            () -> Connection.builder().token("two words"),
            "token must contain only visible ASCII characters");

    assertThat(mistakes)
        .allSatisfy(
            (mistake, message) ->
                assertThatThrownBy(mistake::run)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage(message));
  }

  @Test
  void theCallerMayWipeItsOwnPasswordAtOnce() {
    char[] password = PASSWORD.toCharArray();
    ConnectionBuilder<Connection> builder =
        Connection.builder().endpoints(servers.urls()).user(USER, password);
    Arrays.fill(password, 'x');

    try (Connection other = builder.build()) {
      Blocking.await(get(Calls.over(other)));
    }
  }
}
