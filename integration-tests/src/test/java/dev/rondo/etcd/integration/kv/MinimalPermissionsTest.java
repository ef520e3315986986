package dev.rondo.etcd.integration.kv;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests calls in a namespace by a user who has only the one permission that the call needs. */
@Timeout(60)
@ParameterizedClass
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
class MinimalPermissionsTest {
  private static final String NAMESPACE = "shop/";
  private static final String USER = "bob";
  private static final String PASSWORD = "bob's password";
  private static final Duration TTL = Duration.ofMinutes(10);

  private final Guarded guarded;
  private final Etcd root;
  private final Etcd user;

  MinimalPermissionsTest(EtcdBackend backend) {
    this.guarded = Guarded.start(backend);
    this.root = guarded.root();
    root.auth().addUser(USER, PASSWORD);
    this.user = guarded.client().user(USER, PASSWORD).connectTimeout(Duration.ofSeconds(5)).build();
  }

  @AfterEach
  void close() {
    user.close();
    root.close();
    guarded.close();
  }

  @Test
  void childrenNeedsOnlyToReadThePrefix() {
    root.kv()
        .putAll(
            IntStream.range(0, 600)
                .boxed()
                .collect(toMap(i -> NAMESPACE + "app/" + i % 3 + "/" + i, i -> "")));
    KvClient kv = clientWith(Permission.read(KeyRange.prefix(NAMESPACE + "app/")));

    assertThat(kv.children("app/")).containsExactly("0/", "1/", "2/");
    assertIsDenied(() -> kv.children(""));
  }

  @Test
  void aWatchOfOneKeyNeedsOnlyToReadThatKey() {
    KvClient kv = clientWith(Permission.read(KeyRange.key(NAMESPACE + "mode")));
    RecordedEvents events = new RecordedEvents();

    try (var unused = kv.watch("mode", events)) {
      root.kv().put(NAMESPACE + "mode", "on");
      events.awaitChanges(1);
    }

    assertThat(events.told()).containsExactly("mode=on");
    assertIsDenied(() -> kv.watch("other", events).close());
  }

  @Test
  void putIfAbsentWithATtlNeedsOnlyToReadAndWriteThatKey() {
    KvClient kv = clientWith(Permission.readWrite(KeyRange.key(NAMESPACE + "id")));

    assertThat(kv.putIfAbsent("id", "1", put -> put.ttl(TTL)).succeeded()).isTrue();
    assertThat(kv.putIfAbsent("id", "2", put -> put.ttl(TTL)).succeeded()).isFalse();
    assertIsDenied(() -> kv.putIfAbsent("other", "1", put -> put.ttl(TTL)));

    LeaseId winner = kv.get("id").orElseThrow().lease();
    await().untilAsserted(() -> assertThat(root.leases().list()).containsExactly(winner));
  }

  private KvClient clientWith(Permission permission) {
    root.auth().addRole(USER);
    root.auth().grantPermission(USER, permission);
    root.auth().grantRole(USER, USER);
    return user.kv().namespace(NAMESPACE);
  }

  /** Also checks that an exception for users' unit tests behaves like the real one. */
  private static void assertIsDenied(Runnable call) {
    EtcdException real = catchThrowableOfType(EtcdException.class, call::run);
    EtcdException forTest = EtcdException.forTest(Code.PERMISSION_DENIED);

    assertThat(real.code()).isEqualTo(Code.PERMISSION_DENIED).isEqualTo(forTest.code());
    assertThat(real.outcome()).isEqualTo(forTest.outcome());
    assertThat(real).isExactlyInstanceOf(forTest.getClass());
  }
}
