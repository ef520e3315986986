package dev.rondo.etcd.balancer.credentials;

import static dev.rondo.etcd.balancer.GuardedServers.PASSWORD;
import static dev.rondo.etcd.balancer.GuardedServers.USER;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.GuardedServers;
import dev.rondo.etcd.balancer.UserPassword;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests credentials that come from files and suppliers, including the ways in which they can be
 * wrong or unavailable.
 */
@Timeout(30)
@Slow
class RotatingCredentialsTest {
  private static final Rpc<RangeRequest, RangeResponse> GET = Rpcs.Kv.GET;

  @RegisterExtension final CapturedLog log = new CapturedLog();
  @TempDir private Path folder;
  private final GuardedServers servers = new GuardedServers(1);
  private final List<Connection> connections = new ArrayList<>();

  @AfterEach
  void close() {
    connections.forEach(Connection::close);
    servers.close();
  }

  private Connection connect(ConnectionBuilder<Connection> builder) {
    Connection connection = builder.endpoints(servers.urls()).build();
    connections.add(connection);
    connection.awaitReady(PATIENCE);
    return connection;
  }

  private static ConnectionBuilder<Connection> within(int millis) {
    return Connection.builder().calls(call -> call.timeout(Duration.ofMillis(millis)));
  }

  private static CompletableFuture<RangeResponse> get(Connection connection) {
    return Calls.over(connection).call(GET, RangeRequest.getDefaultInstance(), answer -> answer);
  }

  private void assertFails(CompletableFuture<?> call, Code code, String reason) {
    EtcdException failure = catchThrowableOfType(EtcdException.class, () -> Blocking.await(call));
    StringWriter trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    assertThat(failure).hasMessageContaining(reason);
    assertThat(failure.code()).isEqualTo(code);
    assertThat(trace + log.text()).doesNotContain(USER, "hunter2");
  }

  @Test
  void aFileThatCannotBeUsedIsRefusedByTheBuilder() throws IOException {
    Path file = folder.resolve("secret");
    String notUtf8 = "is not UTF-8 text. Save the file as UTF-8";

    assertRefused(
        file, "cannot be read: NoSuchFileException. Check the path and the file's permissions");
    assertRefused(Files.writeString(file, "\r\n"), "is empty");
    assertRefused(Files.write(file, new byte[] {-1}), notUtf8);
    assertRefused(
        Files.write(file, new byte[] {'a', 0, 'b', 0}),
        "is not UTF-8 text (it has NUL characters). Save the file as UTF-8");
    assertRefused(Files.write(file, new byte[] {-1, -2, 'a'}), notUtf8);
    assertRefused(Files.writeString(file, "\uFEFF"), "is empty");
    assertRefused(Files.write(file, new byte[65_537]), "is larger than 64 KiB");
  }

  private static void assertRefused(Path file, String reason) {
    var builder = Connection.builder();
    List<Runnable> uses =
        List.of(
            () -> builder.userFrom(USER, file),
            () -> builder.userFrom(file, file),
            () -> builder.tokenFrom(file));
    for (Runnable use : uses) {
      assertThatThrownBy(use::run)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage(file + " " + reason);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"token-1\n", "\uFEFF token-1 \r\n"})
  void whiteSpaceAroundATokenIsIgnored(String saved) throws IOException {
    // This login makes the server issue token-1.
    Blocking.await(get(connect(Connection.builder().user(USER, PASSWORD))));
    Path file = Files.writeString(folder.resolve("token"), saved);

    Blocking.await(get(connect(Connection.builder().token(saved))));
    Blocking.await(get(connect(Connection.builder().tokenFrom(() -> saved))));
    Blocking.await(get(connect(Connection.builder().tokenFrom(file))));
  }

  @Test
  void theErrorForAWrongPasswordIncludesTheBuilderMethodThatSetIt() throws IOException {
    Path file = Files.writeString(folder.resolve("password"), "hunter2");
    String advice = "invalid user ID or password. Correct the user name or password given to ";

    var fixed = get(connect(Connection.builder().user(USER, "hunter2")));
    var rotating = get(connect(within(2000).userFrom(USER, file)));

    assertFails(fixed, Code.AUTH_FAILED, advice + "user(...) [endpoint http");
    assertFails(rotating, Code.AUTH_FAILED, advice + "userFrom(...) [endpoint http");
    assertThat(log.text()).contains(advice + "userFrom(...)");
  }

  @Test
  void aCallWaitsForAFileThatIsBeingReplaced() throws IOException {
    Path file = Files.writeString(folder.resolve("password"), "old");
    Connection connection = connect(Connection.builder().userFrom(USER, file));
    Files.delete(file);

    var call = get(connection);
    await().until(() -> log.text().contains(file + " cannot be read"));
    Files.writeString(file, PASSWORD + "\r\n");

    Blocking.await(call);
  }

  @Test
  void aSupplierIsAskedForEachLoginAndMayReturnTheSameObject() {
    UserPassword same = UserPassword.of(USER, PASSWORD);
    List<String> threads = new CopyOnWriteArrayList<>();
    Connection connection =
        connect(
            Connection.builder()
                .userFrom(
                    () -> {
                      threads.add(Thread.currentThread().getName());
                      return same;
                    }));

    Blocking.await(get(connection));
    Blocking.await(get(connection));
    servers.expire();
    Blocking.await(get(connection));

    assertThat(threads).hasSize(2).allMatch(name -> name.matches("rondo-\\d+-\\d+"));
  }

  @Test
  void credentialsThatStayWrongFailACallWithTheReasonAndWithoutASecret() {
    Connection wrong = connect(within(2000).userFrom(() -> UserPassword.of(USER, "hunter2")));
    var refused = get(wrong);
    var absent = get(connect(within(2000).userFrom(() -> null)));
    var thrown =
        get(
            connect(
                within(2000)
                    .userFrom(
                        () -> {
                          throw new AssertionError("hunter2");
                        })));
    var malformed = get(connect(within(2000).tokenFrom(() -> "hunter2\nhunter2")));
    var expired = get(connect(within(2000).tokenFrom(() -> "hunter2")));

    assertFails(refused, Code.AUTH_FAILED, "authentication failed");
    assertFails(absent, Code.UNAUTHENTICATED, "the supplier returned null");
    assertFails(thrown, Code.UNAUTHENTICATED, "the supplier threw java.lang.AssertionError");
    assertFails(malformed, Code.UNAUTHENTICATED, "visible ASCII characters");
    assertFails(expired, Code.INVALID_AUTH_TOKEN, "invalid auth token");
    assertThat(Calls.over(wrong).outage("watch", Duration.ZERO).map(EtcdException::code))
        .contains(Code.AUTH_FAILED);
    assertThat(log.text()).containsOnlyOnce("the supplier returned null");
  }

  @Test
  void aSupplierThatBlocksDelaysNoDeadlineAndIsInterruptedByTheClose() {
    List<String> steps = new CopyOnWriteArrayList<>();
    Connection connection = connect(within(100).tokenFrom(() -> block(steps)));

    assertFails(get(connection), Code.DEADLINE_EXCEEDED, "not logged in within 100 ms");
    assertFails(get(connection), Code.DEADLINE_EXCEEDED, "not logged in within 100 ms");
    await().until(() -> !steps.isEmpty());
    connection.close();

    await().untilAsserted(() -> assertThat(steps).containsExactly("asked", "interrupted"));
  }

  @Test
  void aTimeoutMessageReportsABlockingSupplier() {
    Connection connection =
        connect(within(100).tokenFrom(() -> block(new CopyOnWriteArrayList<>())));
    String reason =
        "not logged in within 100 ms: still waiting for the credentials supplier or file";

    await().untilAsserted(() -> assertFails(get(connection), Code.DEADLINE_EXCEEDED, reason));
  }

  private static String block(List<String> steps) {
    steps.add("asked");
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      steps.add("interrupted");
    }
    return "late";
  }
}
