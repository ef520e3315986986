package dev.rondo.etcd.integration.kv;

import static dev.rondo.etcd.testing.fault.Fault.FROZEN;
import static dev.rondo.etcd.testing.fault.Fault.ISOLATED;
import static dev.rondo.etcd.testing.fault.Fault.KILLED;
import static dev.rondo.etcd.testing.fault.Fault.STOPPED;
import static dev.rondo.etcd.testing.fault.MemberRole.FOLLOWER;
import static dev.rondo.etcd.testing.fault.MemberRole.LEADER;
import static java.time.Duration.ofMillis;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.rig.ClientRounds;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.TcpProxy.Direction;
import dev.rondo.etcd.testing.fault.Fault;
import dev.rondo.etcd.testing.fault.MemberRole;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * What exactly-once clients must not notice: a fault that leaves a quorum. It lasts until all
 * clients have made progress in spite of it.
 */
record Disturbance(String name, Action action) {
  /** The timeout for clients, which even a very busy machine does not reach. */
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  static final Disturbance RESPONSES_LOST =
      cuts("responses are lost", proxy -> proxy.withhold(Direction.TO_CLIENT));

  interface Action {
    void run(FaultRig rig, ClientRounds load, Random random);
  }

  static Disturbance of(MemberRole role, Fault fault) {
    return new Disturbance(
        role + " " + fault,
        (rig, load, random) ->
            rig.during(fault, List.of(role.in(rig.cluster())), () -> load.awaitRounds(2)));
  }

  /** Returns all disturbances in a run of full length, and else only these. */
  static List<Disturbance> allOr(Disturbance... brief) {
    List<Disturbance> all = new ArrayList<>();
    for (Fault fault : List.of(KILLED, FROZEN, ISOLATED)) {
      all.addAll(List.of(of(LEADER, fault), of(FOLLOWER, fault)));
    }
    all.addAll(
        List.of(of(LEADER, STOPPED), cuts("connections are cut", proxy -> {}), RESPONSES_LOST));
    all.add(new Disturbance("endpoints are swapped", (rig, load, random) -> swap(rig, load)));
    return Lengths.areFull() ? all : List.of(brief);
  }

  /** Cuts connections at random moments of their calls. */
  private static Disturbance cuts(String name, Consumer<TcpProxy> before) {
    return new Disturbance(
        name,
        (rig, load, random) -> {
          for (int i = 0; i < 12; i++) {
            TcpProxy proxy = rig.cluster().member(random.nextInt(3)).proxy();
            before.accept(proxy);
            Sleep.of(ofMillis(1 + random.nextInt(40)));
            proxy.cut();
            proxy.heal();
          }
        });
  }

  private static void swap(FaultRig rig, ClientRounds load) {
    for (List<String> endpoints :
        List.of(
            FaultRig.endpoints(rig.follower()),
            FaultRig.endpoints(rig.leader()),
            rig.cluster().endpoints())) {
      rig.clients().forEach(client -> client.connection().replaceEndpoints(endpoints));
      load.awaitRounds(1);
    }
  }

  /** Gives a client exactly-once writes, and a timeout that outlasts each disturbance. */
  static ConnectionBuilder<Etcd> surviving(ConnectionBuilder<Etcd> builder) {
    return builder.calls(call -> call.timeout(TIMEOUT)).exactlyOnce();
  }

  /** Returns such clients on one namespace, with all pick policies in turn. */
  static List<KvClient> survivors(FaultRig rig, String namespace, int count) {
    PickPolicy[] policies = PickPolicy.values();
    return IntStream.range(0, count)
        .mapToObj(
            i -> rig.connect(builder -> surviving(builder).policy(policies[i % policies.length])))
        .map(client -> client.kv().namespace(namespace))
        .toList();
  }

  /** Begins and ends this, and waits until the cluster is healthy again. */
  void inflict(FaultRig rig, ClientRounds load, Random random) {
    action.run(rig, load, random);
    load.awaitRounds(1);
    rig.cluster().awaitHealthy(TIMEOUT);
  }

  @Override
  public String toString() {
    return name;
  }
}
