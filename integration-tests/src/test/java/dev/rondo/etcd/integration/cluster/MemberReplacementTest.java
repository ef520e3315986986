package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.integration.cluster.Replacements.LAX;
import static dev.rondo.etcd.integration.cluster.Replacements.connect;
import static dev.rondo.etcd.integration.cluster.Replacements.id;
import static dev.rondo.etcd.integration.cluster.Replacements.startServer;
import static dev.rondo.etcd.integration.cluster.Replacements.starting;
import static dev.rondo.etcd.integration.cluster.Replacements.voters;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.cluster.Member;
import dev.rondo.etcd.cluster.MemberAdded;
import dev.rondo.etcd.cluster.MembershipEvent;
import dev.rondo.etcd.cluster.MembershipEvent.CatchingUp;
import dev.rondo.etcd.cluster.MembershipEvent.Delayed;
import dev.rondo.etcd.cluster.MembershipEvent.Promoted;
import dev.rondo.etcd.cluster.MembershipEvent.Removed;
import dev.rondo.etcd.integration.LostResponses;
import dev.rondo.etcd.integration.rig.BackgroundLoad;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that members can be replaced at any moment without losing the quorum. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
@Timeout(600)
@FullRun.Scenarios
class MemberReplacementTest {
  private static final Duration LONG_WAIT = Duration.ofSeconds(60);

  /** How long the cluster may be without a leader when one is removed. */
  private static final Duration ELECTION = Duration.ofSeconds(2);

  @Parameter EtcdBackend backend;

  private final List<MembershipEvent> events = new ArrayList<>();

  /** Records the events, and starts the server of a member once it has been added. */
  private Consumer<MembershipEvent> operator(EtcdCluster cluster) {
    Consumer<MembershipEvent> recording = events::add;
    return recording.andThen(starting(cluster));
  }

  private List<String> steps() {
    return events.stream()
        .filter(event -> !(event instanceof CatchingUp || event instanceof Delayed))
        .map(event -> event.getClass().getSimpleName())
        .toList();
  }

  @Test
  void theLeaderIsReplacedAfterItsSuccessorHasCaughtUp() {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Etcd etcd = connect(cluster)) {
      MemberId leader = id(cluster.leader());
      URI peerUrl = URI.create(cluster.newPeerUrl());

      Member joined = etcd.cluster().replace(leader, peerUrl, LONG_WAIT, operator(cluster));

      assertThat(steps()).containsExactly("MemberAdded", "Promoted", "Removed");
      assertThat(events).hasAtLeastOneElementOfType(CatchingUp.class);
      assertThat(events)
          .noneMatch(event -> event instanceof Promoted promoted && promoted.member().isLearner());
      assertThat(joined.peerUrls()).containsExactly(peerUrl);
      assertThat(voters(cluster)).hasSize(3).contains(joined).noneMatch(m -> m.id().equals(leader));
      assertThat(id(cluster.awaitLeader())).isEqualTo(joined.id());
      assertThat(etcd.cluster().replace(leader, peerUrl, LONG_WAIT, events::add)).isEqualTo(joined);
    }
  }

  @Test
  void stepsWhoseResponsesWereLostAreReported() {
    var losing = new LostResponses(method -> method.matches("Member(Add|Promote|Remove)"));
    try (EtcdCluster cluster = backend.cluster().flag(LAX).start();
        Etcd etcd =
            Etcd.builder()
                .endpoints(cluster.endpoints())
                .grpc(GrpcTuning.builder().interceptor(losing).build())
                .build()) {
      URI peerUrl = URI.create(cluster.newPeerUrl());

      etcd.cluster().replace(id(cluster.member(0)), peerUrl, LONG_WAIT, operator(cluster));

      assertThat(steps()).containsExactly("MemberAdded", "Promoted", "Removed");
    }
  }

  @Test
  void theOnlyEndpointOfTheClientIsReplaced() {
    try (EtcdCluster cluster = backend.cluster().flag(LAX).start();
        Etcd etcd = connect(cluster)) {
      EtcdMember old = cluster.member(0);
      Consumer<MembershipEvent> awaitsEnd =
          event -> {
            if (event instanceof MembershipEvent.Removed) {
              await().atMost(LONG_WAIT).until(() -> !old.isServing());
            }
          };

      Member joined =
          etcd.cluster()
              .replace(
                  id(old),
                  URI.create(cluster.newPeerUrl()),
                  LONG_WAIT,
                  operator(cluster).andThen(awaitsEnd));

      assertThat(voters(cluster)).containsExactly(joined);
    }
  }

  /** Behind NAT, the client reaches the members at other addresses than they advertise. */
  @Test
  void anEndpointThatTheListenerAddsIsUsedToReachTheNewMember() {
    try (EtcdCluster cluster =
            backend.cluster().members(3).proxied().flag(Replacements.LAX).start();
        Etcd etcd = Etcd.builder().endpoints(directEndpoints(cluster)).build()) {
      MemberId old = id(cluster.followers().get(0));
      cluster.members().forEach(member -> member.proxy().refuse());
      Consumer<MembershipEvent> addingTheEndpoint =
          event -> {
            if (event instanceof MemberAdded) {
              cluster.member(3).proxy().refuse();
              etcd.connection().replaceEndpoints(directEndpoints(cluster));
            }
          };

      etcd.cluster()
          .replace(
              old,
              URI.create(cluster.newPeerUrl()),
              LONG_WAIT,
              operator(cluster).andThen(addingTheEndpoint));

      assertThat(steps()).containsExactly("MemberAdded", "Promoted", "Removed");
    }
  }

  private static List<String> directEndpoints(EtcdCluster cluster) {
    return cluster.members().stream().map(EtcdMember::directEndpoint).toList();
  }

  @Test
  void aDeadMemberIsReplaced() {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Etcd etcd = connect(cluster)) {
      EtcdMember dead = cluster.followers().get(0);
      MemberId id = id(dead);
      dead.kill();

      Member joined =
          etcd.cluster()
              .replace(id, URI.create(cluster.newPeerUrl()), LONG_WAIT, operator(cluster));

      assertThat(steps()).containsExactlyInAnyOrder("MemberAdded", "Promoted", "Removed");
      assertThat(voters(cluster)).hasSize(3).contains(joined).noneMatch(m -> m.id().equals(id));
    }
  }

  @Test
  void aLearnerThatDoesNotRespondIsNotPromoted() {
    try (EtcdCluster cluster = backend.cluster().flag(LAX).start();
        Etcd etcd = connect(cluster)) {
      MemberAdded added = etcd.cluster().addLearner(URI.create(cluster.newPeerUrl()));
      MemberId id = added.member().id();

      var notStarted =
          catchThrowableOfType(
              EtcdException.class,
              () -> etcd.cluster().promoteWhenInSync(id, Duration.ofSeconds(1), events::add));
      EtcdMember learner = startServer(cluster, added.member(), added.members());
      learner.awaitReady();
      // The companion knows its leader before it has published its name.
      await().until(() -> etcd.cluster().list().stream().allMatch(Member::isStarted));
      learner.kill(); // it is in sync, so the server would promote it
      var down =
          catchThrowableOfType(
              EtcdException.class,
              () -> etcd.cluster().promoteWhenInSync(id, Duration.ofSeconds(1), events::add));

      assertThat(List.of(notStarted.code(), down.code())).containsOnly(Code.LEARNER_NOT_READY);
      assertThat(notStarted).hasMessageContaining("has not started");
      assertThat(down).hasMessageContaining("does not respond");
      assertThat(voters(cluster)).hasSize(1);
      learner.restart();
      assertThat(etcd.cluster().promoteWhenInSync(id, LONG_WAIT, events::add).isLearner())
          .isFalse();
      assertThat(voters(cluster)).hasSize(2);
    }
  }

  @Test
  void aMemberThatTheQuorumNeedsIsNotRemoved() {
    try (EtcdCluster cluster = backend.cluster().members(2).flag(LAX).start();
        Etcd etcd = connect(cluster)) {
      EtcdMember staying = cluster.member(0);
      MemberId leaving = id(cluster.member(1));
      Consumer<MembershipEvent> operator = operator(cluster);
      Consumer<MembershipEvent> unlucky =
          event -> {
            operator.accept(event);
            if (event instanceof Promoted) {
              // a member counts on the old quorum until it has applied the change
              cluster.members().forEach(EtcdMember::awaitApplied);
              staying.kill(); // two of three voters are left, and the next step takes one of them
            } else if (event instanceof Delayed delayed
                && delayed.reason().getMessage().contains("would lose its quorum")) {
              assertThat(voters(cluster)).hasSize(3);
              staying.restart();
            }
          };

      etcd.cluster().replace(leaving, URI.create(cluster.newPeerUrl()), LONG_WAIT, unlucky);

      assertThat(steps()).containsExactly("MemberAdded", "Promoted", "Removed");
      assertThat(events)
          .filteredOn(Delayed.class::isInstance)
          .extracting(event -> ((Delayed) event).reason().code())
          .contains(Code.UNHEALTHY);
      assertThat(voters(cluster)).hasSize(2);
    }
  }

  /** Ends a replacement like the death of its process: nothing is left but the cluster. */
  private static final class Killed extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  static IntStream seeds() {
    return IntStream.range(0, Lengths.of(1, 10));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Measured
  void aReplacementInterruptedAtAnyStepIsFinishedByTheNextCall(int seed) {
    try (EtcdCluster cluster = backend.cluster().members(3).flag(LAX).start();
        Etcd application = connect(cluster);
        BackgroundLoad load = BackgroundLoad.start(application.kv(), "application/", 0, 1)) {
      long start = System.nanoTime();
      Random random = new Random(seed);
      for (int run = 0; run < 10; run++) {
        replaceInTwoCalls(cluster, random.nextInt(3), run % 5);
        application.connection().replaceEndpoints(clientUrls(voters(cluster)));
      }
      Duration gap = BackgroundLoad.longestGap(load.stop(), false, start, System.nanoTime());
      new Figure(backend + ", members replaced: longest time without a write", ELECTION).check(gap);
    }
  }

  private static List<String> clientUrls(List<Member> members) {
    return members.stream().flatMap(member -> member.clientUrls().stream()).toList();
  }

  /** Replaces one of three members. The first call dies after a step, and another one goes on. */
  private void replaceInTwoCalls(EtcdCluster cluster, int member, int step) {
    MemberId old = voters(cluster).get(member).id();
    URI peerUrl = URI.create(cluster.newPeerUrl());

    replaceAndDie(cluster, old, peerUrl, step);
    try (Etcd next = connect(cluster)) {
      Member joined = next.cluster().replace(old, peerUrl, LONG_WAIT, operator(cluster));

      assertThat(voters(cluster))
          .hasSize(3)
          .contains(joined)
          .noneMatch(listed -> listed.id().equals(old));
    }
  }

  /** Begins a replacement, and dies after the given step, or after all of them. */
  private void replaceAndDie(EtcdCluster cluster, MemberId old, URI peerUrl, int step) {
    Consumer<MembershipEvent> operator = operator(cluster);
    List<Class<? extends MembershipEvent>> steps =
        List.of(MemberAdded.class, CatchingUp.class, Promoted.class, Removed.class);
    try (Etcd etcd = connect(cluster)) {
      etcd.cluster()
          .replace(
              old,
              peerUrl,
              LONG_WAIT,
              event -> {
                if (step < steps.size() && steps.get(step).isInstance(event)) {
                  throw new Killed();
                }
                operator.accept(event);
              });
    } catch (Killed e) {
      // as planned
    }
  }
}
