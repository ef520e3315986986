package dev.rondo.etcd.oneaddress;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.oneaddress.IdleApplication.Role;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Three members with applications behind several fronts, which all live through the same faults.
 */
final class FaultyCluster implements AutoCloseable {
  enum Fault {
    KILLED,
    FROZEN,
    ISOLATED,
    BEHIND,
    HUNG_DISK;

    void begin(SimulatedMember member) {
      switch (this) {
        case KILLED -> member.kill();
        case FROZEN -> member.freeze();
        case ISOLATED -> member.isolate();
        case BEHIND -> member.lag(ofSeconds(6));
        case HUNG_DISK -> member.slowDisk(Duration.ofHours(1));
      }
    }
  }

  final SimulatedCluster cluster;
  private final boolean hasLogin;
  private final KvClient writer;
  private final List<IdleApplication> applications = new ArrayList<>();
  private int changes;

  /** With a login, the members are as strict as etcd 3.7. */
  FaultyCluster(long seed, boolean hasLogin) {
    var logins = new LoginSetup(Duration.ofMinutes(5), /* isJwt= */ false, /* isStrict= */ true);
    var setup =
        new ClusterSetup(
            "3.7.4", 3, Integer.MAX_VALUE, Optional.of(logins).filter(any -> hasLogin));
    this.hasLogin = hasLogin;
    this.cluster = new SimulatedCluster(new EventLoop(seed), setup);
    this.writer =
        KvClient.over(cluster.connect(cluster.newProcess(), builder()))
            .with(call -> call.idempotent(true));
  }

  ConnectionBuilder<Connection> builder() {
    ConnectionBuilder<Connection> builder = Connection.builder();
    return hasLogin ? builder.user("shop", "password".toCharArray()) : builder;
  }

  List<IdleApplication> start(Addressing front, int count) {
    List<IdleApplication> started =
        IntStream.range(0, count)
            .mapToObj(i -> new IdleApplication(cluster, front, this::builder, (double) i / count))
            .toList();
    applications.addAll(started);
    return started;
  }

  /** Lets time pass, with a change every 300 ms. */
  void run(Duration time) {
    Duration end = cluster.now().plus(time);
    while (cluster.now().compareTo(end) < 0) {
      IdleApplication.change(cluster, writer);
      changes++;
      cluster.advance(ofMillis(300));
    }
  }

  /** Has a member fail for 12 s, which outlasts each timeout, and then gives it 2 s to be back. */
  void strike(Fault fault, SimulatedMember member) {
    fault.begin(member);
    run(ofSeconds(12));
    member.heal();
    run(ofSeconds(2));
  }

  /** Lets the applications settle, and forgets their waits so far. */
  void settle() {
    run(ofSeconds(3));
    applications.forEach(IdleApplication::forget);
  }

  /** Checks that no call has failed, and that no lease or event is lost. */
  void assertNothingLost(List<IdleApplication> some) {
    assertThat(some)
        .allSatisfy(
            each -> {
              assertThat(each.failures).isEmpty();
              assertThat(each.hasLease()).as("lease").isTrue();
              assertThat(each.events()).as("events").isEqualTo(changes);
            });
  }

  static Duration longest(List<IdleApplication> some, Role role) {
    return some.stream()
        .map(each -> each.longest(role))
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  @Override
  public void close() {
    applications.forEach(IdleApplication::close);
    cluster.close();
  }
}
