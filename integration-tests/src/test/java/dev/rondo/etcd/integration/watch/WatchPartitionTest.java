package dev.rondo.etcd.integration.watch;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests watches whose member is isolated from its peers or killed. The names of the tests contain
 * the numbers of scenarios in etcd's own tests, where such a watch ends. Here it resumes.
 */
@Timeout(120)
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SharedCluster#partitionable")
@Measured
class WatchPartitionTest {

  private final SharedCluster shared;
  private final List<Etcd> clients = new ArrayList<>();
  private final RecordedEvents heard = new RecordedEvents();
  private final String key = "partition-" + System.nanoTime();

  WatchPartitionTest(SharedCluster shared) {
    this.shared = shared;
  }

  @AfterEach
  void heal() {
    clients.forEach(Etcd::close);
    shared.cluster().members().stream()
        .filter(member -> !member.isRunning())
        .forEach(EtcdMember::restart);
    shared.cluster().members().forEach(EtcdMember::heal);
    shared.cluster().awaitHealthy(PATIENCE);
  }

  private Etcd connect(List<EtcdMember> members) {
    Etcd client =
        Etcd.builder().endpoints(members.stream().map(EtcdMember::endpoint).toList()).build();
    clients.add(client);
    return client;
  }

  private Watch watch(Etcd client) {
    return client.kv().watch(KeyRange.key(key), heard);
  }

  @Test
  void aWatchOnALeaderThatIsCutOffSaysSoAndHearsTheRestLater() {
    assertSaysSoAndHearsTheRestLater(shared.cluster().leader());
  }

  @Test
  void aWatchOnAFollowerThatIsCutOffSaysSoAndHearsTheRestLater() {
    assertSaysSoAndHearsTheRestLater(shared.cluster().followers().get(0));
  }

  private void assertSaysSoAndHearsTheRestLater(EtcdMember member) {
    Watch watch = watch(connect(List.of(member)));
    Etcd others = connect(shared.others(member));

    long start = System.nanoTime();
    member.isolate();
    await().until(() -> watch.state() != WatchState.ACTIVE);
    Duration noticed = Duration.ofNanos(System.nanoTime() - start);
    await().until(() -> watch.state() == WatchState.DISCONNECTED); // it may be STALE first
    others.kv().with(call -> call.timeout(PATIENCE).idempotent(true)).put(key, "missed");
    assertThat(heard.changes()).isEmpty();
    assertThat(watch.disconnectedFor()).isPresent();
    member.heal();
    heard.awaitChanges(1);

    assertThat(heard.told()).startsWith(key + "=missed");
    assertThat(watch.end()).isEmpty();
    new Figure(shared + ", a watch on a member that is cut off reports it", ofSeconds(5))
        .check(noticed);
  }

  @Test
  void aWatchOnALeaderThatIsLostHearsTheNextChangeOnceFromAnother() {
    EtcdMember leader = shared.cluster().leader();
    Etcd client = connect(List.of(leader));
    Watch watch = watch(client);
    client.connection().replaceEndpoints(shared.cluster().endpoints());

    leader.kill();
    shared.cluster().awaitLeaderOtherThan(leader);
    connect(shared.others(leader)).kv().put(key, "once");
    long start = System.nanoTime();
    heard.awaitChanges(1);
    Duration told = Duration.ofNanos(System.nanoTime() - start);
    leader.restart();
    shared.cluster().awaitHealthy(PATIENCE);

    assertThat(heard.told()).containsExactly(key + "=once");
    assertThat(watch.end()).isEmpty();
    new Figure(shared + ", a watch on a leader that was lost receives a change", ofSeconds(7))
        .check(told);
  }
}
