package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.coordination.registry.RegistrationStatus.State;
import dev.rondo.etcd.coordination.registry.ServiceRegistration;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.NetworkLink;
import dev.rondo.etcd.testing.CapturedLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests on simulated time that a service registration eventually reaches the desired state in etcd,
 * and reports its current status.
 */
class ServiceRegistrationTest extends TwoProcesses {
  private static final String KEY = "services/orders/a";

  @RegisterExtension final CapturedLog log = new CapturedLog();

  private final ServiceRegistry<String> registry = first.registry("services", Codec.utf8());

  private ServiceRegistration<String> registered() {
    ServiceRegistration<String> registration = registry.register("orders", "a", "up");
    registration.awaitRegistered(FOREVER);
    return registration;
  }

  private Optional<String> stored() {
    return kv.get(KEY).map(found -> found.value().utf8());
  }

  private void killEtcd() {
    cluster.members().forEach(SimulatedMember::kill);
  }

  private void startEtcdAfterAMinute() {
    cluster.advance(ofMinutes(1));
    cluster.members().forEach(SimulatedMember::heal);
    cluster.leader();
  }

  @Test
  void aRegistrationDuringAnOutageIsPendingUntilEtcdReturns() {
    killEtcd();
    var registration = registry.register("orders", "a", "up");

    assertThatThrownBy(() -> registration.awaitRegistered(ofSeconds(15)))
        .hasMessageContaining("not registered within 15 s: ");
    assertThat(registration.status().state()).isEqualTo(State.PENDING);
    assertThat(registration.status().failure()).isPresent();

    startEtcdAfterAMinute();
    registration.awaitRegistered(ofSeconds(5));
    assertThat(stored()).contains("up");
  }

  @Test
  void theLatestUpdateDuringAnOutageIsWrittenAfterRecovery() {
    var registration = registered();
    killEtcd();

    registration.update("busy");
    assertThat(registration.status().state()).isEqualTo(State.PENDING);
    cluster.advance(MOMENT);
    registration.update("out of service");
    startEtcdAfterAMinute();

    registration.awaitRegistered(ofSeconds(5));
    assertThat(stored()).contains("out of service");
  }

  @Test
  void aLateCopyOfAnEarlierPutDoesNotUndoAnUpdate() {
    var registration = registered();
    LeaseId lease = kv.get(KEY).orElseThrow().lease();
    registration.update("out of service");
    cluster.advance(MOMENT);

    // Imitates a frozen member that resumes, and only then forwards the earlier put.
    kv.put(KEY, "up", put -> put.lease(lease));
    cluster.advance(ofSeconds(1));

    assertThat(stored()).contains("out of service");
  }

  @Test
  void closingDuringAnOutageDeregistersAfterRecoveryBeforeTheLeaseExpires() {
    var registration = registered();
    killEtcd();

    assertThat(cluster.time(registration::close)).isEqualTo(kv.settings().timeout());
    assertThat(registration.status().state()).isEqualTo(State.LEAVING);
    startEtcdAfterAMinute();

    assertThat(cluster.runUntil("it has left", () -> registration.status().state() == State.LEFT))
        .isLessThan(TTL.dividedBy(2));
    assertThat(stored()).isEmpty();
  }

  @Test
  void closeWarnsOnlyIfEtcdHasNotConfirmedTheDeregistration() {
    registered().close();
    var unconfirmed = registered();
    killEtcd();

    unconfirmed.close();

    assertThat(log.text()).containsOnlyOnce("may still be listed").contains(KEY, "LEAVING");
  }

  @Test
  void aRegistrationThatNeverReachedEtcdClosesImmediatelyAndIsNotStored() {
    killEtcd();
    var registration = registry.register("orders", "a", "up");
    cluster.advance(MOMENT);

    assertThat(cluster.time(registration::close)).isLessThan(MOMENT);
    cluster.members().forEach(SimulatedMember::heal);
    cluster.advance(ofSeconds(8));

    assertThat(stored()).isEmpty();
    assertThat(cluster.consensus().leaseIds()).isEmpty();
  }

  @Test
  void aStatusListenerSeesLeaseLossRecoveryAndDeregistration() {
    var registration = registered();
    List<State> states = new ArrayList<>();
    registration.onStatusChange(status -> states.add(status.state()));

    cutOffFirst();
    cluster.advance(TTL.multipliedBy(2));
    assertThat(states).endsWith(State.PENDING);
    process.links().forEach(NetworkLink::heal);
    cluster.advance(TTL);
    registration.close();
    cluster.advance(MOMENT);

    assertThat(states)
        .startsWith(State.REGISTERED)
        .endsWith(State.PENDING, State.REGISTERED, State.LEAVING, State.LEFT);
    assertThatThrownBy(() -> registration.update("late")).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> registration.awaitRegistered(FOREVER))
        .hasMessageContaining("was closed");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void isClosedWithItsConnection(boolean isEtcdDown) {
    Connection connection = cluster.connect();
    if (isEtcdDown) {
      killEtcd();
    }
    List<State> states = new ArrayList<>();
    CoordinationClient.over(connection)
        .registry("services", Codec.utf8())
        .register("orders", "a", "up")
        .onStatusChange(status -> states.add(status.state()));
    cluster.advance(MOMENT);

    connection.close();
    cluster.advance(MOMENT);

    assertThat(states).endsWith(State.CLOSED);
  }

  @Test
  void aNewerInstanceWithTheSameIdReplacesTheOlderUntilItDeregisters() {
    var earlier = registered();

    try (var later = second.registry("services/", Codec.utf8()).register("orders", "a", "later")) {
      cluster.advance(ofMinutes(1));
      assertThat(stored()).contains("later");
      assertThat(later.status().state()).isEqualTo(State.REGISTERED);
      assertThat(earlier.status().state()).isEqualTo(State.TAKEN);
      assertThatThrownBy(() -> earlier.awaitRegistered(MOMENT))
          .hasMessageEndingWith("another instance has the same id. Give each instance its own id");
    }

    earlier.awaitRegistered(ofSeconds(1));
    assertThat(stored()).contains("up");
    assertThat(log.text()).containsOnlyOnce("with the same id");
  }

  @Test
  void closingAReplacedInstanceKeepsItsSuccessorsKey() {
    var earlier = registered();
    second
        .registry("services/", Codec.utf8())
        .register("orders", "a", "later")
        .awaitRegistered(FOREVER);
    KeyValue successor = kv.get(KEY).orElseThrow();

    earlier.close();

    assertThat(kv.get(KEY)).contains(successor);
  }

  @Test
  void watchesOnlyItsOwnKey() {
    registered();
    cluster.advance(MOMENT);

    assertThat(cluster.members()).flatMap(SimulatedMember::watchedKeys).containsExactly(KEY);
  }

  @Test
  void aNegativeGraceIsRefused() {
    assertThatThrownBy(() -> registry.withGrace(ofSeconds(-1)))
        .hasMessage("grace must not be negative, but was -1 s");
  }

  @ParameterizedTest
  @CsvSource({
    "'', a, name of a service",
    "orders/, a, name of a service",
    "orders, '', id of an instance",
    "orders, v2/a, id of an instance"
  })
  void rejectsEmptyOrAmbiguousServiceNamesAndInstanceIds(
      String service, String id, String message) {
    assertThatThrownBy(() -> registry.register(service, id, "up"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }
}
