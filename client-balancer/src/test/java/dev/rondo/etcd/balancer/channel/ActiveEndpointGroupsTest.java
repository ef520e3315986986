package dev.rondo.etcd.balancer.channel;

import static dev.rondo.etcd.balancer.endpoint.EndpointStatus.State.CONNECTED;
import static dev.rondo.etcd.balancer.endpoint.EndpointStatus.State.CONNECTING;
import static dev.rondo.etcd.balancer.endpoint.EndpointStatus.State.DISCONNECTED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.testing.FakeTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which priority groups are active. */
class ActiveEndpointGroupsTest {
  private static final Endpoint A = Endpoint.parse("http://a.test");
  private static final Endpoint B = Endpoint.parse("http://b.test");
  private static final Endpoint C = Endpoint.parse("http://c.test");
  private static final Duration ALMOST = Duration.ofMillis(999);

  private final FakeTime time = new FakeTime();
  private final ActiveEndpointGroups groups = new ActiveEndpointGroups(time.nanoTime());
  private final Map<Endpoint, EndpointStatus.State> states = new HashMap<>();

  private void groups(List<List<Endpoint>> changed) {
    groups.groups(changed, time.nanoTime());
  }

  /**
   * Sets the state of one endpoint, and reports the status of all active endpoints. Endpoints whose
   * state was never set are reported as connecting.
   */
  private void tell(Endpoint endpoint, EndpointStatus.State state) {
    states.put(endpoint, state);
    groups.updateStatuses(
        groups.endpoints().stream()
            .map(
                used ->
                    new EndpointStatus(
                        used,
                        states.getOrDefault(used, CONNECTING),
                        Instant.EPOCH,
                        Optional.empty(),
                        0,
                        Optional.empty(),
                        false,
                        false,
                        Optional.empty(),
                        MemberVerdict.HEALTHY,
                        "",
                        List.of(),
                        false))
            .toList(),
        time.nanoTime());
  }

  private void wait(Duration step) {
    time.advance(step);
    groups.update(time.nanoTime());
  }

  @Test
  void onlyTheFirstGroupIsActiveInitially() {
    groups(List.of(List.of(A, B), List.of(C)));

    assertThat(groups.endpoints()).containsExactly(A, B);
  }

  @Test
  void theNextGroupJoinsOnceAllOfTheFirstHaveFailed() {
    groups(List.of(List.of(A, B), List.of(C)));

    tell(A, DISCONNECTED);
    assertThat(groups.endpoints()).containsExactly(A, B);
    tell(A, CONNECTING); // A starts its next connection attempt
    tell(B, DISCONNECTED);

    assertThat(groups.endpoints()).containsExactly(A, B, C);
  }

  @Test
  void theNextGroupJoinsAfterASecondWithoutAConnection() {
    groups(List.of(List.of(A), List.of(B), List.of(C)));

    wait(ALMOST);
    assertThat(groups.endpoints()).containsExactly(A);
    wait(Duration.ofMillis(1));
    assertThat(groups.endpoints()).containsExactly(A, B);
    wait(ALMOST);
    assertThat(groups.endpoints()).containsExactly(A, B);
    wait(Duration.ofMillis(1));

    assertThat(groups.endpoints()).containsExactly(A, B, C);
  }

  @Test
  void aGroupIsDeactivatedWhenAPreferredGroupConnects() {
    groups(List.of(List.of(A), List.of(B), List.of(C)));
    tell(A, DISCONNECTED);
    tell(B, DISCONNECTED);
    tell(C, CONNECTED);
    assertThat(groups.endpoints()).containsExactly(A, B, C);

    tell(B, CONNECTED);
    assertThat(groups.endpoints()).containsExactly(A, B);
    tell(A, CONNECTED);

    assertThat(groups.endpoints()).containsExactly(A);
  }

  @Test
  void anImmediateReconnectDoesNotActivateTheNextGroup() {
    groups(List.of(List.of(A), List.of(B)));
    tell(A, CONNECTED);

    tell(A, CONNECTING);
    assertThat(groups.endpoints()).containsExactly(A);
    tell(A, CONNECTED);

    assertThat(groups.endpoints()).containsExactly(A);
  }

  @Test
  void aConnectedGroupStaysActiveUntilAPreferredGroupConnects() {
    groups(List.of(List.of(), List.of(A)));
    tell(A, CONNECTED);

    groups(List.of(List.of(B, C), List.of(A)));
    assertThat(groups.endpoints()).containsExactly(B, C, A);
    tell(B, CONNECTED);

    assertThat(groups.endpoints()).containsExactly(B, C);
  }

  @Test
  void anEndpointOfTwoGroupsIsListedOnce() {
    groups(List.of(List.of(A), List.of(A, B)));

    tell(A, DISCONNECTED);

    assertThat(groups.endpoints()).containsExactly(A, B);
  }

  @Test
  void aReactivatedGroupIsTriedAgainDespiteItsEarlierFailure() {
    groups(List.of(List.of(A), List.of(B), List.of(C)));
    tell(A, DISCONNECTED);
    tell(B, DISCONNECTED);
    tell(A, CONNECTED);
    tell(A, CONNECTED); // the first report that no longer includes B and C
    states.remove(B);

    tell(A, DISCONNECTED);

    assertThat(groups.endpoints()).containsExactly(A, B);
  }
}
