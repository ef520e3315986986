package dev.rondo.etcd.integration.messages;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.SystemTexts;
import dev.rondo.etcd.testing.run.Lengths;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Makes the mistakes of beginners, and reads the first line of each exception. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.messages.MistakeServers#all")
class MistakesTest {
  private static final Duration LOCK_TIMEOUT = ofSeconds(5);

  /** A call that had waited for its timeout would say "within" in place of the colon. */
  private static final String EARLY = "no endpoint could be reached: ";

  @Parameter MistakeServers servers;

  /**
   * Many mistakes only wait. A long run makes one at a time, so that the printed times are true.
   */
  @AutoClose("shutdownNow")
  private final ExecutorService threads =
      Lengths.areFull() ? Executors.newSingleThreadExecutor() : Executors.newFixedThreadPool(20);

  @TestFactory
  List<DynamicTest> theFirstLineSaysWhatWhereAndWhatToDo() {
    return Stream.of(waits(), settings(), connections(), logins(), requests())
        .flatMap(List::stream)
        .toList();
  }

  private List<DynamicTest> settings() {
    return List.of(
        mistake("no endpoints", () -> Etcd.builder().build(), "needs at least one endpoint"),
        mistake(
            "a CA file that does not exist",
            () -> Tls.builder().trust(Path.of("no/ca.pem")).build(),
            "no/ca.pem"),
        mistake(
            "TLS settings for http",
            plain().tls(trusting().build()),
            this::put,
            "TLS settings need https or unixs endpoints",
            "http://127.0.0.1"),
        mistake(
            "a TTL in milliseconds",
            plain(),
            etcd -> etcd.leases().grant(ofMillis(500)),
            "ttl must be at least 1 s",
            "500 ms"),
        mistake("an empty key", plain(), etcd -> etcd.kv().get(""), "a key must not be empty"));
  }

  private List<DynamicTest> connections() {
    String http = servers.plain.endpoints().get(0);
    String https = servers.secure.endpoints().get(0);
    CertificateFiles expired = servers.certificates.expiredClient();
    return List.of(
        mistake(
            "a wrong port",
            wrongPort(),
            this::put,
            "Connection refused",
            ":" + servers.unusedPort,
            "Check that etcd is running at that address"),
        mistake(
            "a server that does not respond",
            at(servers.silent.endpoint()),
            this::put,
            "no response from the server within 3 s",
            servers.silent.endpoint(),
            "firewall"),
        mistake(
            "the port of a web server",
            at(servers.web.endpoint()),
            this::put,
            "the server is not etcd, or does not use this scheme",
            EARLY + servers.web.endpoint(),
            "--advertise-client-urls"),
        mistake(
            "a misspelled host",
            at("http://ectd.test:2379").dnsServers(servers.dns.address()),
            this::put,
            "cannot resolve host ectd.test",
            EARLY,
            "Correct the host name"),
        mistake(
            "http for https",
            at(https.replace("https", "http")),
            this::put,
            "the server expects https",
            EARLY,
            "Change the scheme"),
        mistake(
            "https for http",
            at(http.replace("http", "https")),
            this::put,
            "the server expects http.",
            EARLY,
            "Change the scheme"),
        mistake(
            "no CA",
            at(https),
            this::put,
            "unable to find valid certification path",
            EARLY + https,
            "trust(...)"),
        mistake(
            "a name that the certificate lacks",
            at(https).tls(trusting().serverName("etcd.test").build()),
            this::put,
            "No name matching etcd.test",
            EARLY + https,
            "serverName(...)"),
        mistake(
            "no client certificate",
            at(https).tls(trusting().build()),
            this::put,
            "the client presented no certificate",
            EARLY + https,
            "identity(...)"),
        mistake(
            "an expired client certificate",
            at(https).tls(trusting().identity(expired.certificate(), expired.key()).build()),
            this::put,
            "was valid until",
            EARLY + https,
            "identity(...)"),
        mistake(
            "no quorum, write",
            leaderless(),
            this::put,
            "no member reported a leader within 10 s",
            "majority of the members"),
        mistake(
            "no quorum, read",
            leaderless(),
            etcd -> etcd.kv().get("orders/17"),
            "etcdserver: no leader",
            "majority of the members"));
  }

  private List<DynamicTest> logins() {
    String where = servers.guarded.cluster.endpoints().get(0);
    return List.of(
        mistake(
            "no user",
            servers.guarded.client(),
            this::put,
            "etcdserver: user name is empty",
            where,
            "set user(name, password)"),
        mistake(
            "a wrong password",
            wrongPassword(),
            this::put,
            "etcdserver: authentication failed, invalid user ID or password",
            where,
            "user(...)"),
        mistake(
            "no permission",
            alice(),
            this::put,
            "etcdserver: permission denied",
            "User \"alice\"",
            "etcdctl role grant-permission ROLE write orders/17"),
        mistake(
            "not an administrator",
            alice(),
            etcd -> etcd.auth().addRole("b"),
            "etcdserver: permission denied",
            "User \"alice\" needs the role root"));
  }

  private List<DynamicTest> requests() {
    Op[] many = IntStream.range(0, 200).mapToObj(i -> Op.put("many/" + i, "")).toArray(Op[]::new);
    return List.of(
        mistake(
            "a value of 1.6 MB",
            plain(),
            etcd -> etcd.kv().put("large", "x".repeat(1_600_000)),
            "etcdserver: request is too large",
            "--max-request-bytes"),
        mistake(
            "a value of 3 MB",
            plain(),
            etcd -> etcd.kv().put("large", "x".repeat(3_000_000)),
            "received message larger than max",
            "--max-request-bytes"),
        mistake(
            "a response above the maximum",
            plain().maxResponseBytes(1000),
            etcd -> etcd.kv().txn(Txn.of(Op.put("long", "x".repeat(2000)), Op.get("long"))),
            "exceeds maximum size 1000",
            "scan(...)"),
        mistake(
            "200 puts in a transaction",
            plain(),
            etcd -> etcd.kv().txn(Txn.of(many)),
            "etcdserver: too many operations in txn request",
            "--max-txn-ops"),
        mistake(
            "a key twice in a transaction",
            plain(),
            etcd -> etcd.kv().txn(Txn.of(many[0], many[0])),
            "etcdserver: duplicate key given in txn request",
            "only once"),
        mistake(
            "a lease that is gone",
            plain(),
            etcd -> etcd.kv().put("workers/a", "", put -> put.lease(LeaseId.of(7))),
            "etcdserver: requested lease not found",
            "keep(ttl)"),
        mistake(
            "a future revision",
            plain(),
            etcd -> etcd.kv().get("orders/17", get -> get.revision(Revision.of(1_000_000))),
            "etcdserver: mvcc: required revision is a future revision",
            "Use a revision"),
        mistake(
            "a closed client",
            plain(),
            afterClose(this::put),
            "the client was closed",
            "Keep it open"),
        mistake(
            "a lock that is taken twice",
            plain(),
            lock("twice").andThen(lock("twice")),
            "this client itself holds the lock with this name; waited for",
            "twice/",
            "release first"));
  }

  /** All operations that wait for more than one call, with each reason for which they fail. */
  private List<DynamicTest> waits() {
    KeyRange range = KeyRange.prefix("jobs/");
    Map<String, Consumer<Etcd>> operations =
        Map.of(
            "lock", lock("jobs"),
            "election", etcd -> etcd.coordination().election("jobs").campaign("me", LOCK_TIMEOUT),
            "cache", etcd -> etcd.kv().cache(range),
            "group", etcd -> etcd.coordination().group("jobs"),
            "watch", etcd -> etcd.kv().watch(range, batch -> {}));
    return operations.keySet().stream()
        .sorted()
        .flatMap(name -> waits(name + ", ", operations.get(name)))
        .toList();
  }

  private Stream<DynamicTest> waits(String name, Consumer<Etcd> use) {
    return Stream.of(
        mistake(name + "a wrong port", wrongPort(), use, "Connection refused"),
        mistake(name + "no quorum", leaderless(), use, "the cluster has no leader"),
        mistake(
            name + "no CA",
            at(servers.secure.endpoints().get(0)),
            use,
            "unable to find valid certification path",
            "MisconfigurationException"),
        mistake(
            name + "no user",
            servers.guarded.client(),
            use,
            "etcdserver: user name is empty",
            "set user(name, password)"),
        mistake(
            name + "a wrong password",
            wrongPassword(),
            use,
            "not logged in: etcdserver: authentication failed"),
        mistake(
            name + "no permission",
            alice(),
            use,
            "etcdserver: permission denied",
            "\"alice\"",
            "--prefix jobs/ ["),
        mistake(name + "a closed client", plain(), afterClose(use), "the client was closed"));
  }

  private void put(Etcd etcd) {
    etcd.kv().put("orders/17", "paid");
  }

  private static Consumer<Etcd> lock(String name) {
    return etcd -> etcd.coordination().lock(name).acquire(LOCK_TIMEOUT);
  }

  private static Consumer<Etcd> afterClose(Consumer<Etcd> use) {
    Consumer<Etcd> close = Etcd::close;
    return close.andThen(use);
  }

  private static ConnectionBuilder<Etcd> at(String endpoint) {
    return Etcd.builder().endpoints(endpoint);
  }

  private ConnectionBuilder<Etcd> plain() {
    return at(servers.plain.endpoints().get(0));
  }

  private ConnectionBuilder<Etcd> wrongPort() {
    return at("http://127.0.0.1:" + servers.unusedPort);
  }

  private ConnectionBuilder<Etcd> leaderless() {
    return Etcd.builder().endpoints(servers.leaderless.endpoints());
  }

  private ConnectionBuilder<Etcd> alice() {
    return servers.guarded.client().user(Guarded.ALICE, Guarded.ALICE_PASSWORD);
  }

  private ConnectionBuilder<Etcd> wrongPassword() {
    return servers.guarded.client().user(Guarded.ALICE, Guarded.ROOT_PASSWORD);
  }

  private Tls.Builder trusting() {
    return Tls.builder().trust(servers.certificates.ca());
  }

  private DynamicTest mistake(
      String name, ConnectionBuilder<Etcd> client, Consumer<Etcd> use, String... texts) {
    return mistake(
        name,
        () -> {
          try (Etcd etcd = client.build()) {
            use.accept(etcd);
          }
        },
        texts);
  }

  /**
   * Starts a program, and returns the test of its exception.
   *
   * @param texts all in the first line. The first is the cause, which the troubleshooting page must
   *     explain unless it is an invalid argument.
   */
  private DynamicTest mistake(String name, Runnable program, String... texts) {
    Future<Throwable> failure =
        threads.submit(
            () -> {
              long start = System.nanoTime();
              Throwable thrown = catchThrowable(program::run);
              System.out.println(
                  String.format(
                      "[mistake] %s | %.1f s | %s",
                      name, (System.nanoTime() - start) / 1e9, thrown));
              return thrown;
            });
    return DynamicTest.dynamicTest(
        name,
        () -> {
          Throwable thrown = failure.get();
          assertThat(String.valueOf(thrown))
              .as(name)
              .hasLineCount(1)
              .contains(
                  Stream.of(texts)
                      .map(
                          text ->
                              text.replace("Connection refused", SystemTexts.CONNECTION_REFUSED))
                      .toList())
              .doesNotContain(Guarded.ALICE_PASSWORD, Guarded.ROOT_PASSWORD, "paid");
          if (thrown instanceof EtcdException) {
            assertThat(texts[0]).matches(TroubleshootingPage::explains, "on the page");
          }
        });
  }
}
