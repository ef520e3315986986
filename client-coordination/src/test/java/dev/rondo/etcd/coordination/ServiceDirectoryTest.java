package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.coordination.registry.DirectoryStatus.State;
import dev.rondo.etcd.coordination.registry.ServiceDirectory;
import dev.rondo.etcd.coordination.registry.ServiceRegistration;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.testing.CapturedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests on simulated time which service instances a {@link ServiceDirectory} lists, and when. */
class ServiceDirectoryTest extends TwoProcesses {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  private final ServiceRegistry<String> servers = first.registry("services/", Codec.utf8());
  private final ServiceRegistry<String> callers = second.registry("services/", Codec.utf8());
  private final ServiceDirectory<String> directory = callers.directory();

  private List<ServiceRegistration<String>> register(String service, String... ids) {
    var registrations = Stream.of(ids).map(id -> servers.register(service, id, "up")).toList();
    cluster.advance(ofSeconds(1));
    return registrations;
  }

  private List<Set<String>> recordLists(String service) {
    List<Set<String>> lists = new ArrayList<>();
    directory.onChange(service, instances -> lists.add(instances.keySet()));
    cluster.advance(MOMENT);
    return lists;
  }

  private void revokeAllLeases() {
    cluster.consensus().leaseIds().forEach(cluster.consensus()::revoke);
    cluster.advance(MOMENT);
  }

  private Duration untilNoOrders() {
    return cluster.runUntil("none is listed", () -> directory.instances("orders").isEmpty());
  }

  @Test
  void groupsInstancesByService() {
    register("orders", "b", "a");
    register("orders/v2", "c");
    register("say \"grüß\"", "it's\n");

    assertThat(directory.services()).containsExactly("orders", "orders/v2", "say \"grüß\"");
    assertThat(directory.instances("orders").keySet()).containsExactly("a", "b");
    assertThat(directory.instances("orders/v2")).containsOnlyKeys("c");
    assertThat(directory.instances("say \"grüß\"")).containsOnlyKeys("it's\n");
    assertThat(directory.instances("unknown")).isEmpty();
  }

  @Test
  void aNamespacedServiceAndAGroupWithTheSamePrefixShareMembers() {
    Group group = first.group("tenant/orders");
    var registry = second.namespace("tenant/").registry("", Codec.utf8());
    var all = registry.directory();

    group.join("a", "joined");
    registry.register("orders", "b", "registered");
    cluster.advance(MOMENT);

    assertThat(all.instances("orders")).containsOnlyKeys("a", "b").isEqualTo(group.members());
  }

  @Test
  void aListenerReceivesOnlyItsOwnServiceUntilItIsRemoved() {
    List<Set<String>> lists = new ArrayList<>();
    Subscription subscription =
        directory.onChange("orders", instances -> lists.add(instances.keySet()));

    register("orders/v2", "other");
    register("orders", "a");
    subscription.close();
    register("orders", "b");

    assertThat(lists).containsExactly(Set.of(), Set.of("a"));
  }

  @Test
  void onServicesChangeFiresOnlyWhenAServiceAppearsOrDisappears() {
    List<List<String>> names = new ArrayList<>();
    Subscription subscription = directory.onServicesChange(names::add);
    cluster.advance(ofSeconds(1));

    var orders = register("orders", "a");
    register("billing", "b");
    register("billing", "c").get(0).update("busy");
    orders.get(0).close();
    cluster.advance(ofMinutes(1));
    subscription.close();
    register("stock", "d");

    assertThat(names)
        .containsExactly(
            List.of(), List.of("orders"), List.of("billing", "orders"), List.of("billing"));
  }

  @Test
  void deregisteredInstancesAreRemovedWithoutAGracePeriod() {
    var instances = register("orders", "a", "b");
    var lists = recordLists("orders");

    instances.forEach(ServiceRegistration::close);
    cluster.advance(MOMENT);

    assertThat(lists).containsExactly(Set.of("a", "b"), Set.of("b"), Set.of());
    assertThat(directory.services()).isEmpty();
  }

  @Test
  void aCrashedInstanceIsGoneAfterItsTimeToLive() {
    callers.register("orders", "alive", "up");
    servers.withTtl(ofSeconds(4)).register("orders", "crashed", "up").awaitRegistered(FOREVER);
    cluster.advance(MOMENT);

    cutOffFirst();

    assertThat(cluster.runUntil("it is gone", () -> directory.instances("orders").size() == 1))
        .isCloseTo(ofSeconds(4), ofMillis(500));
  }

  @Test
  void servesTheLastListThroughAMinuteWithoutEtcd() {
    var instances = register("orders", "a", "b");
    List<State> states = new ArrayList<>();
    directory.onStatusChange(status -> states.add(status.state()));
    var lists = recordLists("orders");

    cluster.members().forEach(SimulatedMember::kill);
    cluster.advance(ofMinutes(1));
    assertThat(directory.instances("orders")).containsOnlyKeys("a", "b");
    cluster.members().forEach(SimulatedMember::heal);
    cluster.advance(ofMinutes(1));

    assertThat(lists).containsExactly(Set.of("a", "b"));
    assertThat(states)
        .startsWith(State.ACTIVE, State.STALE)
        .endsWith(State.STALE, State.ACTIVE)
        .filteredOn(state -> state != State.STALE)
        .hasSize(2);
    instances.forEach(instance -> instance.awaitRegistered(Duration.ZERO));
  }

  @Test
  void aDirectoryOpenedDuringAnOutageReportsNotLoadedAndLoadsLater() {
    kv.put("services/orders/a", "up");
    cluster.members().forEach(SimulatedMember::kill);
    var late = callers.directory("orders");

    assertThatThrownBy(() -> late.awaitLoaded(ofSeconds(30)))
        .hasMessageContaining("not loaded within 30 s: ");
    assertThatThrownBy(late::services).hasMessageContaining("not loaded yet: ");
    cluster.members().forEach(SimulatedMember::heal);

    late.awaitLoaded(TTL);
    assertThat(late.instances("orders")).containsOnlyKeys("a");
  }

  @Test
  void noListIsEmptyWhenAllLeasesAreRevoked() {
    register("orders", "a", "b", "c");
    register("payments", "single");
    var orders = recordLists("orders");
    var payments = recordLists("payments");

    revokeAllLeases();
    cluster.advance(ofMinutes(1));

    assertThat(orders).doesNotContain(Set.of()).last().isEqualTo(Set.of("a", "b", "c"));
    assertThat(payments).containsExactly(Set.of("single"));
  }

  @Test
  void noListChangesWhenEtcdIsRestoredFromABackupWithoutInstances() {
    var backup = cluster.consensus().backup();
    register("orders", "a", "b", "c");
    var orders = recordLists("orders");

    cluster.restore(backup);
    cluster.advance(ofMinutes(1));

    assertThat(orders).containsExactly(Set.of("a", "b", "c"));
    assertThat(kv.get(KeyRange.prefix("services/")).count()).isEqualTo(3);
  }

  @Test
  void instancesThatVanishTogetherAreKeptForTheGracePeriod() {
    var withoutGrace = callers.withGrace(Duration.ZERO).directory();
    register("orders", "a", "b", "left").get(2).close();
    cutOffFirst();

    revokeAllLeases();

    assertThat(withoutGrace.instances("orders")).isEmpty();
    assertThat(directory.instances("orders")).containsOnlyKeys("a", "b");
    assertThat(untilNoOrders()).isCloseTo(ofSeconds(5), MOMENT);
  }

  @Test
  void instancesThatVanishOneByOneAreGoneWithinASecond() {
    register("orders", "a", "b");
    cutOffFirst();
    kv.delete("services/orders/a");
    cluster.advance(ofSeconds(2));

    kv.delete("services/orders/b");

    assertThat(untilNoOrders()).isCloseTo(ofMillis(500), MOMENT);
  }

  @Test
  void theGracePeriodContinuesAfterTheFirstInstanceReturns() {
    callers.register("orders", "quick", "up");
    register("orders", "slow");
    cutOffFirst();

    revokeAllLeases();
    cluster.advance(ofSeconds(2));

    assertThat(kv.get("services/orders/quick")).isPresent();
    assertThat(directory.instances("orders")).containsOnlyKeys("quick", "slow");
    cluster.advance(ofSeconds(3));
    assertThat(directory.instances("orders")).containsOnlyKeys("quick");
  }

  @Test
  void aNewInstanceEndsTheGracePeriod() {
    register("orders", "a", "b");
    cutOffFirst();
    revokeAllLeases();

    callers.register("orders", "a", "restarted");
    cluster.advance(MOMENT);

    assertThat(directory.instances("orders")).containsOnlyKeys("a");
  }

  @Test
  void invalidEntriesAreSkippedAndLoggedOnceWithoutTheirValues() {
    directory.close();
    var ports =
        second
            .registry(
                "services/",
                Codec.<Integer>of(
                    port -> Bytes.utf8("" + port), bytes -> Integer.valueOf(bytes.utf8())))
            .directory();
    kv.put("services/orders/spoiled\n", "1");
    ports.awaitLoaded(FOREVER);

    for (int times = 0; times < 2; times++) {
      kv.put("services/orders/spoiled\n", "secret");
      kv.put("services/no-id", "2");
      kv.put(Bytes.utf8("services/orders/").append(Bytes.of((byte) 0xff)), Bytes.utf8("3"));
    }
    kv.put("services/orders/good", "4");
    cluster.advance(MOMENT);

    assertThat(ports.instances("orders")).isEqualTo(Map.of("good", 4));
    assertThat(log.text().lines().filter(line -> line.contains("WARN"))).hasSize(3);
    assertThat(log.text()).contains("spoiled\\n", "no-id", "orders/\\xff").doesNotContain("secret");
  }

  @Test
  void reportsTheEndedStateAndThrowsOnLookupsAfterClose() {
    Connection connection = cluster.connect();
    var ending =
        CoordinationClient.over(connection).registry("services/", Codec.utf8()).directory();
    List<State> states = new ArrayList<>();
    ending.onStatusChange(status -> states.add(status.state()));
    cluster.advance(MOMENT);

    connection.close();
    directory.close();
    cluster.advance(MOMENT);

    assertThat(states).containsExactly(State.LOADING, State.ACTIVE, State.ENDED);
    assertThatThrownBy(ending::services).hasMessageContaining("the client was closed");
    assertThatThrownBy(() -> directory.instances("orders")).hasMessageContaining("it was closed");
    assertThat(cluster.members()).flatMap(SimulatedMember::watchedKeys).isEmpty();
  }
}
