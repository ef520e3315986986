package dev.rondo.etcd.spring.integration;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;

@Slow
@ExtendWith(OutputCaptureExtension.class)
class EtcdLeaderInitiatorTest {
  @AutoClose private final ElectionStore store = ElectionStore.companion();
  private final List<String> calls = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderThatStopsOrYieldsIsRevokedBeforeTheNextIsGranted(boolean isYield) {
    var first =
        start(
            new RecordingCandidate("a", calls) {
              @Override
              public void onGranted(Context context) throws InterruptedException {
                super.onGranted(context);
                new CountDownLatch(1).await();
              }

              @Override
              public void onRevoked(Context context) {
                ((LeaderTerm) context).kv().put("farewell", "fails if another can lead");
                super.onRevoked(context);
              }
            });
    awaitCalls("a granted");
    var second = start(new RecordingCandidate("b", calls));
    store.awaitCandidates(2);

    if (isYield) {
      first.getContext().yield();
    } else {
      first.stop();
      assertThat(calls).contains("a revoked");
      first.start();
    }

    assertThat(first.getContext().isLeader()).isFalse();
    awaitCalls("a granted", "a revoked", "b granted");
    second.stop();
    awaitCalls("a granted", "a revoked", "b granted", "b revoked", "a granted");
  }

  @Test
  @Measured
  void aLeaderThatIsCutOffStepsDownBeforeTheNextIsGranted() {
    TcpProxy network = store.newProxy();
    var first =
        store.start(
            new EtcdLeaderInitiator(
                store.connect(network.authority()).coordination(),
                new RecordingCandidate("a", calls),
                Duration.ofSeconds(4)));
    awaitCalls("a granted");
    var sawTwoLeaders = new CompletableFuture<Boolean>();
    start(
        new RecordingCandidate("b", calls) {
          @Override
          public void onGranted(Context context) throws InterruptedException {
            sawTwoLeaders.complete(first.getContext().isLeader());
            super.onGranted(context);
          }
        });
    store.awaitCandidates(2);
    long lastWrite = store.operator.kv().put("last", "").header().revision().value();

    network.blackhole();

    await().until(() -> calls.size() == 3);
    assertThat(sawTwoLeaders).isCompletedWithValue(false);
    Timed.check(() -> assertThat(calls).containsExactly("a granted", "a revoked", "b granted"));
    assertThat(store.operator.kv().getWithHeader("last").header().revision().value())
        .as("the expiry is the only write while the second candidate waits")
        .isEqualTo(lastWrite + 1);
    network.heal();
    store.awaitCandidates(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCandidateThatIgnoresAStopOrYieldIsLoggedOnceAndKeepsItsKey(
      boolean isYield, CapturedOutput log) {
    var end = new CompletableFuture<Void>();
    var stubborn =
        new RecordingCandidate("a", calls) {
          @Override
          public void onGranted(Context context) throws InterruptedException {
            super.onGranted(context);
            end.join();
          }
        };
    var initiator =
        store.start(
            new EtcdLeaderInitiator(
                store.connect().coordination(), stubborn, Duration.ofSeconds(4)));
    awaitCalls("a granted");

    if (isYield) {
      initiator.getContext().yield();
    } else {
      initiator.stop(() -> {});
    }

    try {
      await().until(() -> log.getAll().contains(stubborn.getClass().getName() + ".onGranted"));
      assertThat(store.leader().value().utf8()).isEqualTo("a");
    } finally {
      end.complete(null);
    }
    initiator.stop();
    assertThat(log.getAll()).containsOnlyOnce("was asked to end");
  }

  @Test
  @SuppressWarnings("ThreadPriorityCheck") // the priority is what is tested
  void theCandidateThreadInheritsNoThreadLocalsPriorityOrClassLoaderFromStart()
      throws InterruptedException {
    var request = new InheritableThreadLocal<String>();
    var seen = new CompletableFuture<List<?>>();
    var candidate =
        new RecordingCandidate("a", calls) {
          @Override
          public void onGranted(Context context) {
            Thread thread = Thread.currentThread();
            seen.complete(
                List.of(
                    request.get() != null, thread.getPriority(), thread.getContextClassLoader()));
          }
        };
    var initiator = new EtcdLeaderInitiator(store.connect().coordination(), candidate);
    Thread caller =
        new Thread(
            () -> {
              request.set("one request");
              store.start(initiator);
            });
    caller.setPriority(Thread.MIN_PRIORITY);
    caller.setContextClassLoader(ClassLoader.getPlatformClassLoader());

    caller.start();
    caller.join();

    assertThat(seen)
        .succeedsWithin(PATIENCE)
        .isEqualTo(
            List.of(false, Thread.NORM_PRIORITY, Thread.currentThread().getContextClassLoader()));
  }

  @Test
  void startsAndStopsWhileEtcdIsDownAndLeadsOnceItIsUp(CapturedOutput log) {
    TcpProxy network = store.newProxy();
    network.refuse();
    var impatient =
        store.connect(network.authority()).coordination().with(call -> call.waitForReady(false));
    var initiator =
        store.start(new EtcdLeaderInitiator(impatient, new RecordingCandidate("a", calls)));
    initiator.stop();
    initiator.start();
    await()
        .untilAsserted(
            () -> assertThat(log).contains("an attempt to become the leader has failed"));

    network.accept();

    awaitCalls("a granted");
    assertThat(store.leader().value().utf8()).isEqualTo("a");
  }

  @Test
  void aCandidateThatIsStoppedWhileItWaitsHasLeftTheQueue() {
    start(new RecordingCandidate("a", calls));
    awaitCalls("a granted");

    store
        .application()
        .withUserConfiguration(IntegrationPageTest.Reports.class)
        .run(context -> store.awaitCandidates(2));

    assertThat(store.keys(ElectionStore.ROLE + "/")).hasSize(1);
  }

  @Test
  void stoppingTheInitiatorFromOnGrantedDoesNotDeadlock() {
    var self = new CompletableFuture<EtcdLeaderInitiator>();
    self.complete(
        start(
            new RecordingCandidate("a", calls) {
              @Override
              public void onGranted(Context context) {
                self.join().stop(() -> calls.add("Spring goes on"));
              }
            }));

    awaitCalls("Spring goes on", "a revoked");
  }

  @Test
  void aCandidateThatThrowsIsRevokedAndCampaignsAgain(CapturedOutput log) {
    start(
        new RecordingCandidate("a", calls) {
          @Override
          public void onGranted(Context context) throws InterruptedException {
            super.onGranted(context);
            if (calls.size() == 1) {
              throw new IllegalStateException("not ready");
            }
          }
        });

    awaitCalls("a granted", "a revoked", "a granted");
    assertThat(log).contains("Candidate.onGranted has thrown", "not ready", "\tat ");
  }

  @Test
  void logsLostLeadershipWithItsReasonAndWithoutStackTraces(CapturedOutput log) {
    start(
        new RecordingCandidate("a", calls) {
          @Override
          public void onRevoked(Context context) {
            super.onRevoked(context);
            ((LeaderTerm) context).kv().put("farewell", "too late");
          }
        });
    awaitCalls("a granted");

    store.operator.kv().delete(store.leader().key());

    awaitCalls("a granted", "a revoked", "a granted");
    assertThat(log)
        .contains(
            "Candidate.onRevoked has thrown",
            "no longer held",
            "campaigns again: its key was deleted")
        .doesNotContain("\tat ");
  }

  @Test
  void logsACallbackExceptionEvenIfLostLeadershipCausedIt(CapturedOutput log) {
    start(
        new RecordingCandidate("a", calls) {
          @Override
          public void onRevoked(Context context) {
            super.onRevoked(context);
            try {
              ((LeaderTerm) context).kv().put("farewell", "too late");
            } catch (EtcdException e) {
              throw new IllegalStateException("payment 17 was not recorded", e);
            }
          }
        });
    awaitCalls("a granted");

    store.operator.kv().delete(store.leader().key());

    awaitCalls("a granted", "a revoked", "a granted");
    assertThat(log)
        .contains(
            "IllegalStateException: payment 17 was not recorded", ".onRevoked(", "no longer held");
  }

  @Test
  void logsTheExceptionOfOnGrantedBeforeItCallsOnRevoked(CapturedOutput log) {
    var logBeforeRevocation = new CompletableFuture<String>();
    start(
        new RecordingCandidate("a", calls) {
          @Override
          public void onGranted(Context context) {
            throw new IllegalStateException("not ready");
          }

          @Override
          public void onRevoked(Context context) {
            logBeforeRevocation.complete(log.getAll());
          }
        });

    assertThat(logBeforeRevocation).succeedsWithin(PATIENCE).asString().contains("not ready");
  }

  @Test
  void logsACleanupThatFailsAfterTheInterruptOfOnGranted(CapturedOutput log) {
    var initiator =
        start(
            new RecordingCandidate("a", calls) {
              @Override
              public void onGranted(Context context) throws InterruptedException {
                try {
                  super.onGranted(context);
                  new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                  e.addSuppressed(new IllegalStateException("not flushed"));
                  throw e;
                }
              }
            });
    awaitCalls("a granted");

    initiator.stop();

    assertThat(log).contains("not flushed");
  }

  @Test
  void aListenerMayStopTheInitiator() {
    var initiator =
        new EtcdLeaderInitiator(store.operator.coordination(), new RecordingCandidate("a", calls));
    initiator.setApplicationEventPublisher(
        event -> {
          calls.add(event.getClass().getSimpleName());
          initiator.stop();
        });

    store.start(initiator);

    awaitCalls("OnGrantedEvent", "a granted", "a revoked", "OnRevokedEvent");
    store.awaitCandidates(0);
  }

  @Test
  void usesTheSessionTtlOfItsClient() {
    var coordination = store.connect().coordination().withTtl(Duration.ofSeconds(42));

    store.start(new EtcdLeaderInitiator(coordination, new RecordingCandidate("a", calls)));

    awaitCalls("a granted");
    assertThat(store.operator.leases().timeToLive(store.leader().lease()).orElseThrow().granted())
        .hasSeconds(42);
  }

  @Test
  void stopsWhenItsClientIsClosed() {
    Etcd etcd = store.connect();
    var initiator =
        store.start(
            new EtcdLeaderInitiator(etcd.coordination(), new RecordingCandidate("a", calls)));
    awaitCalls("a granted");

    etcd.close();

    await().until(() -> !initiator.isRunning());
    assertThat(calls).containsExactly("a granted", "a revoked");
  }

  private EtcdLeaderInitiator start(Candidate candidate) {
    return store.start(new EtcdLeaderInitiator(store.connect().coordination(), candidate));
  }

  private void awaitCalls(String... expected) {
    await().untilAsserted(() -> assertThat(calls).containsExactly(expected));
  }
}
