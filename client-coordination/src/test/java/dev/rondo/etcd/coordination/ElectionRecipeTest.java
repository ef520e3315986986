package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.coordination.Election.LeaderTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests on simulated time how quickly the next candidate becomes the leader, and when a leader
 * whose task has failed campaigns again.
 */
class ElectionRecipeTest extends TwoProcesses {
  private CompletableFuture<Leadership> secondStands() {
    CompletableFuture<Leadership> campaign = second.election("a").campaignAsync("second", FOREVER);
    cluster.advance(MOMENT);
    return campaign;
  }

  @Test
  void theNextCandidateLeadsAMomentAfterAResignation() {
    Leadership leadership = first.election("a").campaign("first", FOREVER);
    CompletableFuture<Leadership> next = secondStands();
    assertThat(next).isNotDone();

    Duration took =
        cluster.time(
            () -> {
              leadership.close();
              cluster.await(next);
            });

    assertThat(took).isLessThan(MOMENT);
    assertThat(next.join().token()).isGreaterThan(leadership.token());
  }

  @Test
  void theNextCandidateLeadsAboutOneTtlAfterTheLeaderIsPartitioned() {
    List<String> seen = new ArrayList<>();
    Leadership leadership = first.election("a").campaign("first", FOREVER);
    second.election("a").observe(leader -> seen.add(leader.orElseThrow().value().utf8()));
    CompletableFuture<Leadership> next = secondStands();

    cutOffFirst();
    Duration took = cluster.runUntil("the next one leads", next::isDone);
    boolean areTwo = leadership.isHeld();
    cluster.advance(MOMENT);

    assertThat(took).isCloseTo(TTL, ofSeconds(1));
    assertThat(areTwo).isFalse();
    assertThat(seen).containsExactly("first", "second");
  }

  @Test
  void aCandidateWaitsTwiceAsLongAfterEachFailureButNoLongerThanFiveSeconds() {
    List<Integer> waits = List.of(100, 200, 400, 800, 1_600, 3_200, 5_000, 5_000);
    List<Duration> terms = new ArrayList<>();

    first
        .election("a")
        .leadRepeatedly(
            "first",
            leadership -> {
              terms.add(cluster.now());
              if (terms.size() <= waits.size()) {
                throw failure(Code.UNAVAILABLE);
              }
            });

    assertThat(terms).hasSize(waits.size() + 1);
    for (int i = 0; i < waits.size(); i++) {
      Duration wait = ofMillis(waits.get(i));
      assertThat(terms.get(i + 1).minus(terms.get(i))).isBetween(wait, wait.plus(MOMENT));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "SLOT_LOST"})
  void aCandidateCampaignsAgainAfterAWrappedTransientError(Code code) throws Exception {
    List<Long> tokens = new ArrayList<>();
    LeaderTask<Exception> task =
        leadership -> {
          tokens.add(leadership.token());
          if (tokens.size() == 1) {
            throw new ExecutionException(failure(code));
          }
        };

    first.election("a").leadRepeatedly("first", task);

    assertThat(tokens).hasSize(2).doesNotHaveDuplicates();
  }

  static List<EtcdException> lastingErrors() {
    var call = new EtcdException.Call("put", null, 1);
    return List.of(
        failure(Code.UNDECODABLE),
        new MisconfigurationException(Code.UNAVAILABLE, call, "wrong scheme", null));
  }

  @ParameterizedTest
  @MethodSource("lastingErrors")
  void aCandidateResignsAndRethrowsAPermanentError(EtcdException error) {
    List<Long> tokens = new ArrayList<>();
    LeaderTask<EtcdException> task =
        leadership -> {
          tokens.add(leadership.token());
          assertThat(tokens).hasSize(1);
          throw error;
        };

    assertThatThrownBy(() -> first.election("a").leadRepeatedly("first", task)).isSameAs(error);

    assertThat(secondStands()).isCompleted();
  }

  @Test
  void stopAndJoinRejectsTheCallingThread() {
    Leadership leadership = first.election("a").campaign("first", FOREVER);

    assertThatThrownBy(() -> leadership.stopAndJoin(Thread.currentThread(), () -> {}))
        .hasMessage(
            "worker must not be the calling thread, because stopAndJoin waits for that thread to"
                + " end");
  }

  private static EtcdException failure(Code code) {
    return EtcdException.of(code, code.outcome(), "put", "failed", null);
  }
}
