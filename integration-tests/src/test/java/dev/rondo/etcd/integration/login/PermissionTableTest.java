package dev.rondo.etcd.integration.login;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.Group;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.ServiceRegistry;
import dev.rondo.etcd.coordination.registry.ServiceDirectory;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each row of the manual's table of permissions, as a user who has no others. */
@Timeout(180)
class PermissionTableTest {
  private static final ManualPage PAGE = new ManualPage(Path.of("../docs/guide/authentication.md"));
  private static final Pattern GRANT = Pattern.compile("`(\\w+) ([^`*]+)(\\*?)`");
  private static final KeyRange ORDERS = KeyRange.prefix("orders/");
  private static final Duration TTL = ofMinutes(1);

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void eachFeatureWorksWithThePermissionsOfItsRow(EtcdBackend backend) {
    List<String> rows =
        PAGE.text()
            .lines()
            .dropWhile(line -> !line.equals("| Feature | Permission |"))
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .toList();

    try (Guarded guarded = Guarded.start(backend);
        Etcd root = guarded.root()) {
      assertThat(rows)
          .isNotEmpty()
          .allSatisfy(
              row -> {
                String[] cells = row.split("\\|", -1);
                String name = "user-" + rows.indexOf(row);
                addUser(root, name, cells[2]);
                try (Etcd user = guarded.client().user(name, "secret").build()) {
                  use(cells[1].strip(), user, root.kv());
                }
              });
    }
  }

  private static void addUser(Etcd root, String name, String grants) {
    root.auth().addRole(name);
    GRANT
        .matcher(grants)
        .results()
        .forEach(grant -> root.auth().grantPermission(name, permission(grant)));
    root.auth().addUser(name, "secret");
    root.auth().grantRole(name, name);
  }

  private static Permission permission(MatchResult grant) {
    KeyRange keys =
        grant.group(3).isEmpty() ? KeyRange.key(grant.group(2)) : KeyRange.prefix(grant.group(2));
    return switch (grant.group(1)) {
      case "read" -> Permission.read(keys);
      case "write" -> Permission.write(keys);
      case "readwrite" -> Permission.readWrite(keys);
      default -> throw new AssertionError("no such permission: " + grant.group());
    };
  }

  private static void use(String feature, Etcd user, KvClient root) {
    var registry = user.coordination().registry("services/", Codec.utf8());
    switch (feature) {
      case "`checkQuorum`, `followMembers`, leases without keys" -> useNoKeys(user);
      case "Get, scan, watch or cache of `orders/`" -> read(user.kv(), root);
      case "Put (with or without a `ttl`) or delete" -> writeAgain(user, root);
      case "`compareAndSet`, `transact`, bound keys" -> readAndWrite(user, root);
      case "Put with `exactlyOnce()`" -> write(user.kv().with(call -> call.exactlyOnce(true)));
      case "Lock, semaphore, leader election or group named `jobs`" ->
          coordinate(user.coordination(), root);
      case "Counter named `ids`" ->
          assertThat(user.coordination().counter("ids").next()).isEqualTo(1);
      case "Registering instance `1` of the service `shop`" -> register(registry, root);
      case "Service directory for `shop`" -> follow(registry.directory("shop"), "2", root);
      case "Service directory for all services" -> follow(registry.directory(), "3", root);
      default -> throw new AssertionError("no test for the row " + feature);
    }
  }

  private static void useNoKeys(Etcd user) {
    assertThat(user.cluster().checkQuorum(PATIENCE).failure()).isEmpty();
    assertThat(user.cluster().list()).hasSize(1);
    try (KeptLease lease = user.leases().keep(TTL)) {
      user.leases().keepAliveOnce(lease.id());
    }
  }

  private static void read(KvClient kv, KvClient root) {
    RecordedEvents heard = new RecordedEvents();
    kv.watch(ORDERS, heard);
    KeyCache cache = kv.cache(ORDERS);
    Revision written = root.put("orders/1", "new").header().revision();

    assertThat(kv.get("orders/1")).isPresent();
    assertThat(kv.async().scan(ORDERS).join().kvs()).isNotEmpty();
    assertThat(cache.awaitRevision(written).map()).isNotEmpty();
    await().until(() -> heard.told().contains("orders/1=new"));
  }

  private static void write(KvClient kv) {
    kv.put("orders/2", "new");
    kv.put("orders/2", "paid", put -> put.ttl(TTL));
    kv.delete("orders/2");
  }

  private static void writeAgain(Etcd user, KvClient root) {
    user.kv().put("orders/2", "open", put -> put.ttl(TTL.multipliedBy(10)));
    var former = root.get("orders/2").orElseThrow().lease();
    for (int i = 0; i < 40; i++) {
      write(user.kv());
    }
    await().until(() -> user.leases().timeToLive(former).isEmpty());
  }

  private static void readAndWrite(Etcd user, KvClient root) {
    user.kv()
        .transact(
            tx -> {
              tx.put("orders/3", "after " + tx.get("orders/1"));
              return true;
            });
    user.kv().compareAndSet("orders/3", "new", "paid");
    user.leases().selfHealing(TTL).bind("orders/4", "bound");
    awaitReturn("orders/4", root);
  }

  private static void coordinate(CoordinationClient coordination, KvClient root) {
    HeldLock first = coordination.lock("jobs").acquire(PATIENCE);
    var second = coordination.lock("jobs").acquireAsync(PATIENCE);
    await().until(() -> root.get(KeyRange.prefix("jobs/")).kvs().size() == 2);
    first.close();
    second.join().close();
    coordination.semaphore("jobs", 2).acquire(PATIENCE).close();
    coordination.election("jobs").campaign("me", PATIENCE).close();
    Group group = coordination.group("jobs");
    group.join("me", "idle");
    await().until(() -> group.members().containsKey("me"));
  }

  private static void register(ServiceRegistry<String> registry, KvClient root) {
    try (var registration = registry.register("shop", "1", "address")) {
      registration.awaitRegistered(PATIENCE);
      awaitReturn("services/shop/1", root);
    }
    assertThat(root.get("services/shop/1")).isEmpty();
  }

  private static void awaitReturn(String key, KvClient root) {
    root.delete(key);
    await().until(() -> root.get(key).isPresent());
  }

  private static void follow(ServiceDirectory<String> directory, String id, KvClient root) {
    directory.awaitLoaded(PATIENCE);
    root.put("services/shop/" + id, "address");
    await().until(() -> directory.instances("shop").containsKey(id));
  }
}
