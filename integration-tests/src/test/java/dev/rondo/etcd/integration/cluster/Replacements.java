package dev.rondo.etcd.integration.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.cluster.Member;
import dev.rondo.etcd.cluster.MemberAdded;
import dev.rondo.etcd.cluster.MembershipEvent;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Does the operator's part in the tests of membership changes. */
final class Replacements {
  /** With this flag, the server refuses no change, so all refusals are those of the client. */
  static final String LAX = "--strict-reconfig-check=false";

  /** A membership change that has not been given its listener yet. */
  interface Change {
    void run(Consumer<MembershipEvent> listener);
  }

  /** Ends a change from its listener. */
  private static final class Interruption extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private Replacements() {}

  /** Returns a new client of the members that are running. */
  static Etcd connect(EtcdCluster cluster) {
    return Etcd.builder()
        .endpoints(
            cluster.members().stream()
                .filter(EtcdMember::isRunning)
                .map(EtcdMember::endpoint)
                .toList())
        .build();
  }

  static MemberId id(EtcdMember member) {
    return MemberId.of(member.id());
  }

  /** Returns a listener that starts the server of an added member, unless that server exists. */
  static Consumer<MembershipEvent> starting(EtcdCluster cluster) {
    return event -> {
      if (event instanceof MemberAdded added && !hasServer(cluster, added.member())) {
        startServer(cluster, added.member(), added.members());
      }
    };
  }

  private static boolean hasServer(EtcdCluster cluster, Member member) {
    String peerUrl = member.peerUrls().get(0).toString();
    return cluster.members().stream().anyMatch(server -> server.peerUrl().equals(peerUrl));
  }

  static EtcdMember startServer(EtcdCluster cluster, Member member, List<Member> members) {
    String name = "m" + cluster.members().size();
    String initialCluster =
        members.stream()
            .map(each -> (each.equals(member) ? name : each.name()) + "=" + each.peerUrls().get(0))
            .collect(Collectors.joining(","));
    return cluster.join(name, member.peerUrls().get(0).toString(), initialCluster);
  }

  /**
   * Runs a change until an event matches, and returns that event. Starts the new server when an
   * earlier event asks for it. Fails if the change ends by itself.
   */
  static MembershipEvent interrupt(
      EtcdCluster cluster, Predicate<MembershipEvent> when, Change change) {
    MembershipEvent[] last = new MembershipEvent[1];
    Consumer<MembershipEvent> interrupting =
        event -> {
          last[0] = event;
          if (when.test(event)) {
            throw new Interruption();
          }
        };
    assertThatThrownBy(() -> change.run(interrupting.andThen(starting(cluster))))
        .isInstanceOf(Interruption.class);
    return last[0];
  }

  /** Runs a change until a step is delayed for a reason that has this text. Returns the reason. */
  static EtcdException awaitDelay(EtcdCluster cluster, String text, Change change) {
    Predicate<MembershipEvent> isThatDelay =
        event ->
            event instanceof MembershipEvent.Delayed delayed
                && delayed.reason().getMessage().contains(text);
    return ((MembershipEvent.Delayed) interrupt(cluster, isThatDelay, change)).reason();
  }

  /** Requires a quorum: a write is committed, and a new client finds the members. */
  static List<Member> voters(EtcdCluster cluster) {
    try (Etcd etcd = connect(cluster)) {
      etcd.kv().with(call -> call.idempotent(true)).put("key", "value");
    }
    return members(cluster).stream().filter(member -> !member.isLearner()).toList();
  }

  /** Lists the members after all earlier changes, which etcd 3.4 does not wait for by itself. */
  static List<Member> members(EtcdCluster cluster) {
    EtcdMember leader = cluster.awaitLeader();
    leader.awaitApplied();
    try (Etcd etcd = Etcd.builder().endpoints(leader.endpoint()).build()) {
      return etcd.cluster().list();
    }
  }
}
