package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.coordination.Campaign;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.Election;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.coordination.Session;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests a campaign that runs by itself. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
@Timeout(60)
class CampaignTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();
  @Parameter SingleMember given;
  private final List<Leadership> terms = new CopyOnWriteArrayList<>();
  private TcpProxy network;
  private Etcd etcd;
  private CoordinationClient coordination;
  private String name;
  private Election election;

  @BeforeEach
  void connect() {
    URI member = URI.create(given.cluster().endpoints().get(0));
    network = TcpProxy.to(member.getHost(), member.getPort());
    etcd = Etcd.builder().endpoints(network.authority()).build();
    coordination = etcd.coordination().withTtl(ofMinutes(10)); // no key goes away by itself
    name = given.newPrefix() + "election";
    election = coordination.election(name);
  }

  @AfterEach
  void close() {
    etcd.close();
    network.close();
  }

  private void leadUntilInterrupted(Leadership leadership) throws InterruptedException {
    terms.add(leadership);
    new CountDownLatch(1).await();
  }

  private void awaitTerms(int count) {
    await().until(() -> terms.size() == count);
  }

  private List<KeyValue> queue() {
    return given.kv().get(KeyRange.prefix(name + "/")).kvs();
  }

  @Test
  void closeInterruptsTheTaskAndResignsOnlyAfterTheTaskEnds() {
    Campaign campaign =
        election.startCampaign(
            "me",
            leadership -> {
              try {
                leadUntilInterrupted(leadership);
              } finally {
                leadership.kv().put(name + "-farewell", "");
              }
            });
    awaitTerms(1);
    assertThat(campaign.leadership()).contains(terms.get(0));
    KeyValue key = queue().get(0);
    assertThat(etcd.leases().timeToLive(key.lease()).orElseThrow().granted())
        .isEqualTo(ofMinutes(10));

    campaign.close();

    assertThat(given.kv().get(name + "-farewell")).isPresent();
    assertThat(etcd.leases().timeToLive(key.lease())).isEmpty();
    assertThat(campaign.leadership()).isEmpty();
    assertThat(campaign.isRunning()).isFalse();
    assertThat(log.text()).doesNotContain("WARN");
  }

  @Test
  void anEarlierInterruptDoesNotSkipTheRelease() {
    Campaign campaign = election.startCampaign("me", this::leadUntilInterrupted);
    awaitTerms(1);
    HeldLock lock = coordination.lock(name + "/lock").acquire(PATIENCE);
    network.delay(ofMillis(100));

    Thread.currentThread().interrupt();
    campaign.close();
    lock.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(queue()).isEmpty();
  }

  @Test
  void aTaskThatIgnoresTheInterruptRemainsLeaderAndIsLoggedOnce() {
    var end = new CompletableFuture<Void>();
    Campaign campaign =
        coordination
            .withTtl(ofSeconds(5))
            .election(name)
            .startCampaign("me", leadership -> ignoreInterrupts(leadership, end));
    awaitTerms(1);

    assertThat(campaign.closeWithin(ofMillis(10))).isFalse();
    Thread.currentThread().interrupt();
    campaign.close(); // gives up after the time to live

    assertThat(Thread.interrupted()).isTrue();
    await().until(() -> log.text().contains("CampaignTest.ignoreInterrupts"));
    assertThat(terms.get(0).confirm()).isTrue();
    end.complete(null);
    assertThat(campaign.closeWithin(PATIENCE)).isTrue();
    assertThat(queue()).isEmpty();
    assertThat(log.text())
        .containsOnlyOnce("was asked to end 5 s ago, but is still running. Nobody else can lead");
  }

  /** So does a task that ends its worker, if that is the thread which closes the campaign. */
  @Test
  void closeStopsWaitingIfItsInterruptIsPassedBackToTheClosingThread() {
    var end = new CompletableFuture<Void>();
    Thread closing = Thread.currentThread();
    Executor passingInterruptsOn =
        task ->
            new Thread(task) {
              @Override
              public void interrupt() {
                closing.interrupt();
              }
            }.start();
    Campaign campaign =
        election.startCampaign(
            "me", leadership -> ignoreInterrupts(leadership, end), passingInterruptsOn);
    awaitTerms(1);

    campaign.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(terms.get(0).confirm()).isTrue();
    end.complete(null);
  }

  @Test
  void aTaskThatOutlivesItsClientIsReportedAndCannotWrite() {
    var end = new CompletableFuture<Void>();
    coordination
        .withTtl(ofSeconds(3))
        .election(name)
        .startCampaign("me", leadership -> ignoreInterrupts(leadership, end));
    awaitTerms(1);

    etcd.close();

    await().until(() -> log.text().contains("still running. This process is no longer the leader"));
    assertThatThrownBy(terms.get(0)::kv).hasMessageContaining("no longer held");
    end.complete(null);
  }

  @Test
  void aTaskOfLeadRepeatedlyThatIgnoresAnInterruptIsReported() throws Exception {
    Election brief = coordination.withTtl(ofSeconds(5)).election(name);
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Election.LeaderTask<IOException> accept =
          leadership -> {
            terms.add(leadership);
            socket.accept().close();
          };
      Callable<Boolean> lead =
          () -> {
            brief.leadRepeatedly("me", accept);
            return true;
          };
      Thread leader = new Thread(new FutureTask<>(lead));
      leader.start();
      awaitTerms(1);

      leader.interrupt();

      await().until(() -> log.text().contains("ServerSocket.accept"));
      assertThat(log.text()).containsOnlyOnce("still running. Nobody else can lead");
      assertThat(terms.get(0).confirm()).isTrue();
    }
    await().until(() -> queue().isEmpty());
  }

  @Test
  void aTaskExceptionDuringCloseIsNotLoggedAsALossOfLeadership() {
    Campaign campaign =
        election.startCampaign(
            "me",
            leadership -> {
              try {
                leadUntilInterrupted(leadership);
              } catch (InterruptedException e) {
                throw new IOException("not flushed");
              }
            });
    awaitTerms(1);

    campaign.close();

    assertThat(log.text())
        .contains("not flushed")
        .doesNotContain("loss", "leadership was lost", "campaigns again");
  }

  private void ignoreInterrupts(Leadership leadership, CompletableFuture<Void> end) {
    terms.add(leadership);
    end.join();
  }

  @Test
  void aTaskThatWrapsTheInterruptOfACloseCausesNoWarning() {
    Campaign campaign =
        election.startCampaign(
            "me",
            leadership -> {
              try {
                leadUntilInterrupted(leadership);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
              }
            });
    awaitTerms(1);

    campaign.close();

    assertThat(log.text()).doesNotContain("WARN");
  }

  @Test
  void closeRemovesAWaitingCandidateFromTheQueue() {
    election.campaign("other", ofSeconds(30));
    Campaign campaign = election.startCampaign("me", terms::add);
    await().until(() -> queue().size() == 2);

    campaign.close();
    etcd.close();

    assertThat(queue()).map(key -> key.value().utf8()).containsExactly("other");
    assertThat(terms).isEmpty();
  }

  @Test
  void aCloseAtAnyMomentLeavesNoKey() {
    for (int i = 0; i < 100; i++) {
      Campaign campaign = election.startCampaign("me", this::leadUntilInterrupted);
      for (int calls = 0; calls < i % 5; calls++) {
        queue(); // gives the campaign a head start
      }

      campaign.close();

      assertThat(queue()).isEmpty();
    }
  }

  @Test
  void campaignsAgainAfterLosingLeadership() {
    try (Campaign campaign = election.startCampaign("me", this::leadUntilInterrupted)) {
      awaitTerms(1);

      etcd.leases().revoke(queue().get(0).lease());

      awaitTerms(2);
      assertThat(campaign.leadership().orElseThrow().token()).isGreaterThan(terms.get(0).token());
    }
  }

  @Test
  void campaignsAgainWhetherTheTaskReturnsOrThrows() {
    Campaign campaign =
        election.startCampaign(
            "me",
            leadership -> {
              terms.add(leadership);
              switch (terms.size()) {
                case 1 -> throw new IOException("an exception of the task");
                case 2 -> throw new AssertionError("an error of the task");
                case 3 -> {}
                default -> new CountDownLatch(1).await();
              }
            });

    try (campaign) {
      awaitTerms(4);
      assertThat(queue()).hasSize(1);
      assertThat(log.text()).contains("an exception of the task", "an error of the task");
    }
  }

  @Test
  void startsWhileEtcdIsDownAndSurvivesALaterOutage() {
    network.refuse();
    try (Etcd late = Etcd.builder().endpoints(network.authority()).build();
        Campaign campaign =
            late.coordination()
                .withTtl(ofSeconds(2))
                .with(call -> call.waitForReady(false))
                .election(name)
                .startCampaign("me", this::leadUntilInterrupted)) {
      await().until(() -> log.text().contains("an attempt to become the leader has failed"));
      network.accept();
      awaitTerms(1);

      network.blackhole();
      await().until(() -> campaign.leadership().isEmpty());
      network.heal();

      await().until(() -> terms.size() > 1);
      assertThat(log.text()).doesNotContain("\tat ");
    }
  }

  @Test
  void theTaskMayCloseItsOwnCampaign() {
    var self = new CompletableFuture<Campaign>();
    var hasReturned = new CompletableFuture<Void>();

    self.complete(
        election.startCampaign(
            "me",
            leadership -> {
              self.join().close();
              hasReturned.complete(null);
            }));

    await().until(() -> hasReturned.isDone() && queue().isEmpty());
    assertThat(self.join().isRunning()).isFalse();
  }

  @Test
  void aCloseDoesNotWaitForAnExecutorThatHasNotStartedTheCampaign() {
    List<Runnable> queued = new ArrayList<>();

    election.startCampaign("me", terms::add, queued::add).close();
    queued.get(0).run();

    assertThat(terms).isEmpty();
  }

  @Test
  void endsWithAWarningWhenItsExecutorIsShutDown() {
    ExecutorService executor = Executors.newSingleThreadExecutor();
    Campaign campaign = election.startCampaign("me", this::leadUntilInterrupted, executor);
    awaitTerms(1);

    executor.shutdownNow();

    await().until(executor::isTerminated);
    assertThat(campaign.isRunning()).isFalse();
    assertThat(queue()).isEmpty();
    assertThat(log.text())
        .contains("no longer a candidate in election", ": the campaign's thread was interrupted");
  }

  @Test
  void usesAGivenSessionAndEndsWithIt() {
    Session session = coordination.session(ofMinutes(1));
    Campaign campaign =
        coordination.with(session).election(name).startCampaign("me", this::leadUntilInterrupted);
    awaitTerms(1);
    assertThat(queue().get(0).lease()).isEqualTo(session.lease());

    session.close();

    await().until(() -> !campaign.isRunning());
    assertThat(log.text())
        .contains("no longer a candidate in election", ": the campaign's session has ended");
  }

  @Test
  void endsWithItsConnection() {
    Campaign leader = election.startCampaign("one", this::leadUntilInterrupted);
    Campaign waiting = election.startCampaign("two", this::leadUntilInterrupted);
    await().until(() -> queue().size() == 2);

    etcd.close();

    await().until(() -> !leader.isRunning() && !waiting.isRunning());
  }
}
