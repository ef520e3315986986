package dev.rondo.etcd.balancer.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterVoteTest {
  private static final Endpoint A = Endpoint.parse("http://a:2379");
  private static final Endpoint B = Endpoint.parse("http://b:2379");
  private static final Endpoint C = Endpoint.parse("http://c:2379");
  private static final long RIGHT = 0x1234;
  private static final long WRONG = 0xabcd;

  private final ClusterVote vote = new ClusterVote(Set.of(A, B, C));

  private static MemberReport member(long cluster, long id) {
    return new MemberReport(cluster, id, 2, id, false, "", "", List.of());
  }

  @Test
  void aMajorityDecidesWithoutWaitingForTheOtherEndpoints() {
    vote.add(A, member(RIGHT, 1));
    assertThat(vote.winner()).isEmpty();

    vote.add(B, member(RIGHT, 2));

    assertThat(vote.winner()).hasValue(RIGHT);
  }

  @Test
  void oneMemberIsEnoughOnceTheOthersHaveFailed() {
    vote.add(A, member(RIGHT, 1));
    vote.stopWaitingFor(B);
    assertThat(vote.winner()).isEmpty();

    vote.stopWaitingFor(C);

    assertThat(vote.winner()).hasValue(RIGHT);
  }

  @Test
  void aMemberWithTwoEndpointsCountsOnce() {
    vote.add(A, member(WRONG, 1));
    vote.add(B, member(WRONG, 1));
    vote.add(C, member(RIGHT, 2));

    assertThat(vote.winner()).isEmpty();
    assertThat(vote.isWaiting()).isFalse();
  }

  @Test
  void aTieEndsWhenAnEndpointIsRemovedButNotWhenItFails() {
    vote.add(A, member(WRONG, 1));
    vote.add(B, member(RIGHT, 2));
    vote.stopWaiting();

    vote.stopWaitingFor(B);

    assertThat(vote.winner()).isEmpty();
    assertThat(vote.among(Set.of(B)).winner()).hasValue(RIGHT);
  }
}
