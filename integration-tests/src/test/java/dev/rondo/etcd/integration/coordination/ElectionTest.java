package dev.rondo.etcd.integration.coordination;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.Election;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.coordination.Session;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.testing.run.Smoke;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests elections while the cluster is healthy. */
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SharedCluster#ofThree")
@Smoke
class ElectionTest {
  @Parameter SharedCluster given;
  private Etcd etcd;
  private CoordinationClient coordination;

  @BeforeEach
  void connect() {
    etcd = Etcd.builder().endpoints(given.cluster().endpoints()).build();
    coordination = etcd.coordination();
  }

  @AfterEach
  void leaveNothingBehind() {
    assertThat(etcd.kv().get(KeyRange.prefix("election/")).kvs()).isEmpty();
    etcd.close();
  }

  @Test
  void theNextCandidateLeadsAfterAResignation() {
    Election election = coordination.election("election/a");
    List<String> seen = new CopyOnWriteArrayList<>();
    var observing =
        election.observe(leader -> seen.add(leader.map(ElectionTest::value).orElse("")));
    Leadership first = election.campaign("first", ofSeconds(10));
    CompletableFuture<Leadership> second = election.campaignAsync("second", ofSeconds(30));
    await().until(() -> etcd.kv().get(KeyRange.prefix("election/a/")).count() == 2);

    first.proclaim("still first");
    assertThat(election.leader().map(ElectionTest::value)).contains("still first");
    first.close();

    assertThat(second.join().token()).isGreaterThan(first.token());
    assertThat(election.leader().map(ElectionTest::value)).contains("second");
    second.join().close();
    await()
        .untilAsserted(
            () -> assertThat(seen).containsExactly("", "first", "still first", "second", ""));
    observing.close();
    assertThat(election.leader()).isEmpty();
  }

  @Test
  void aSlowObserverMissesNoChange() {
    Election election = coordination.election("election/a");
    List<String> seen = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> mayGoOn = new CompletableFuture<>();
    Consumer<Optional<KeyValue>> slow =
        leader -> {
          seen.add(leader.map(ElectionTest::value).orElse(""));
          mayGoOn.join();
        };

    try (var observing = election.observe(slow)) {
      try (Leadership leadership = election.campaign("first", ofSeconds(10))) {
        leadership.proclaim("still first");
      } finally {
        mayGoOn.complete(null);
      }

      await().untilAsserted(() -> assertThat(seen).containsExactly("", "first", "still first", ""));
    }
  }

  @Test
  void anUnrelatedKeyUnderTheElectionPrefixIsNotTreatedAsTheLeader() {
    Election election = coordination.election("election/a");
    etcd.kv().put("election/a/last", "2026-12");

    assertThat(election.leader()).isEmpty();
    try (Leadership leadership = election.campaign("me", ofSeconds(5))) {
      assertThat(election.leader().map(ElectionTest::value)).contains("me");
      assertThat(leadership.isHeld()).isTrue();
    }

    etcd.kv().delete("election/a/last");
  }

  private static String value(KeyValue leader) {
    return leader.value().utf8();
  }

  @Test
  void leadInterruptsTheTaskAndThrowsWhenLeadershipIsLost() {
    Session session = coordination.session(ofSeconds(5));
    Election election = coordination.with(session).election("election/a");
    CountDownLatch leading = new CountDownLatch(1);
    CompletableFuture<Void> lost =
        CompletableFuture.runAsync(
            () ->
                election.lead(
                    "me",
                    leadership -> {
                      leading.countDown();
                      awaitInterrupt();
                    }));

    assertThat(leading).satisfies(CountDownLatch::await);
    session.close();

    assertThatThrownBy(lost::join).hasMessageContaining("the leadership was lost");
  }

  private static void awaitInterrupt() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void leadRepeatedlyCampaignsAgainAfterLosingLeadership() {
    Election election = coordination.election("election/a");
    List<Long> terms = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> done =
        CompletableFuture.runAsync(
            () ->
                election.leadRepeatedly(
                    "me",
                    leadership -> {
                      terms.add(leadership.token());
                      if (terms.size() < 3) {
                        awaitInterrupt();
                      }
                    }));

    for (int losses = 0; losses < 2; losses++) {
      int expected = losses + 1;
      await().until(() -> terms.size() == expected);
      etcd.leases().revoke(leaseOf(election.leader()));
    }

    done.join();
    assertThat(terms).hasSize(3).isSorted();
  }

  @Test
  void campaignsAgainIfTheTaskReturnsAfterDetectingLostLeadership() {
    List<Long> terms = new CopyOnWriteArrayList<>();

    coordination
        .election("election/a")
        .leadRepeatedly(
            "me",
            leadership -> {
              terms.add(leadership.token());
              if (terms.size() == 1) {
                var kv = leadership.kv().async();
                etcd.kv().async().delete(KeyRange.prefix("election/a/")).join();
                assertThatThrownBy(kv.put("guarded", "late")::join).hasMessageContaining("guard");
              }
            });

    assertThat(terms).hasSize(2);
  }

  @Test
  void aFailureOfTheTasksOwnGuardIsNotTreatedAsLostLeadership() {
    Election election = coordination.election("election/a");
    Compare own = Compare.value("nothing").isEqualTo("there");

    assertThatThrownBy(
            () ->
                election.lead(
                    "me", leadership -> leadership.kv().guardedBy(own).put("guarded", "1")))
        .hasMessageContaining("a guard of the client does not hold");
  }

  private static LeaseId leaseOf(Optional<KeyValue> leader) {
    return leader.orElseThrow().lease();
  }
}
