package dev.rondo.etcd.integration.failover;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.rig.CallerMix;
import dev.rondo.etcd.integration.rig.ClusterTrait;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.fault.Fault;
import dev.rondo.etcd.testing.fault.MemberRole;
import dev.rondo.etcd.testing.front.Front;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One row of {@link MemberFaultTest}: a fault, who meets it, and what holds beside the rules. */
final class FaultRow {
  final MemberRole role;
  final Fault fault;
  final CallerMix load;
  final Set<ClusterTrait> traits = EnumSet.noneOf(ClusterTrait.class);
  final Map<FaultMeasure, Duration> goals = new EnumMap<>(FaultMeasure.class);
  final List<Consumer<FaultRun>> checks = new ArrayList<>();
  Consumer<ConnectionBuilder<Etcd>> settings = builder -> {};
  @Nullable Function<EtcdCluster, Front> front;
  boolean knowsOneFollower;
  boolean isExactlyOnce;
  PickPolicy policy = PickPolicy.QUICKEST;
  Duration length = Duration.ZERO;
  Duration calm = Duration.ZERO;
  int times = 1;
  private String name;

  FaultRow(MemberRole role, Fault fault, CallerMix load) {
    this.role = role;
    this.fault = fault;
    this.load = load;
    this.name = role + " " + fault + ", " + load;
  }

  private FaultRow named(Object detail) {
    name += ", " + detail;
    return this;
  }

  FaultRow on(ClusterTrait... more) {
    traits.addAll(List.of(more));
    return named(List.of(more));
  }

  /** Clients have one address for all members. Their writes are exactly once. */
  FaultRow behind(String kind, Function<EtcdCluster, Front> start) {
    front = start;
    return named("behind " + kind).exactlyOnce();
  }

  FaultRow throughOneFollower() {
    knowsOneFollower = true;
    return named("through one follower");
  }

  FaultRow policy(PickPolicy other) {
    policy = other;
    return named(other);
  }

  FaultRow exactlyOnce() {
    isExactlyOnce = true;
    return named("exactly once");
  }

  FaultRow timeout(int seconds) {
    settings = builder -> builder.calls(call -> call.timeout(ofSeconds(seconds)));
    return this;
  }

  /** The fault lasts at least this long after the election, if it causes one. */
  FaultRow lasting(Duration least) {
    length = least;
    return this;
  }

  /** The load runs this long before and after the fault. */
  FaultRow calm(Duration time) {
    calm = time;
    return this;
  }

  FaultRow times(int count) {
    times = count;
    return this;
  }

  FaultRow goal(FaultMeasure measure, int millis) {
    goals.put(measure, ofMillis(millis));
    return this;
  }

  FaultRow check(Consumer<FaultRun> check) {
    checks.add(check);
    return this;
  }

  @Override
  public String toString() {
    return name;
  }
}
