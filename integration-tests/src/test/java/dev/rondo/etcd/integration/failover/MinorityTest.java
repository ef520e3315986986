package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.integration.RawMember;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Isolates the leader, together with a client that reaches only this member. */
@FullRun.Scenarios
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
@Timeout(120)
class MinorityTest {
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  @Parameter EtcdBackend backend;

  private EtcdCluster cluster;
  private Etcd client;
  private EtcdMember leader;
  private RawMember minority;

  @BeforeEach
  void start() {
    cluster = backend.cluster().members(3).partitionable().start();
    client = Etcd.builder().endpoints(cluster.endpoints()).build();
    client.awaitReady(PATIENCE);
    client.kv().put("key", "before");
    leader = cluster.leader();
    minority = new RawMember(leader);
    await().untilAsserted(this::assertStaleReadGoesOn);
  }

  @AfterEach
  void stop() {
    if (cluster == null) {
      return; // skipped: this machine cannot partition etcd
    }
    minority.close();
    client.close();
    cluster.close();
  }

  @Test
  void aLeaderAloneNeitherWritesNorReadsLinearizably() {
    leader.isolate();
    CompletableFuture<Void> write = CompletableFuture.runAsync(this::write);
    CompletableFuture<Void> read = CompletableFuture.runAsync(this::read);
    try (RawMember majority = new RawMember(cluster.awaitLeaderOtherThan(leader))) {
      majority.kv(PATIENCE).put(RawMember.put("key", "after"));
    }

    assertThat(write)
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withCauseInstanceOf(StatusRuntimeException.class);
    assertThat(read)
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withCauseInstanceOf(StatusRuntimeException.class);
    assertThatThrownBy(this::write).isInstanceOf(StatusRuntimeException.class);
    assertThatThrownBy(this::read).isInstanceOf(StatusRuntimeException.class);
    assertStaleReadGoesOn();
    heal();
    assertThat(client.kv().get("key").orElseThrow().value().utf8()).isEqualTo("after");
    assertMembersAgree();
  }

  @Test
  @Measured
  void whatRequiresALeaderEndsSoonAfterNoneIsSeen() throws Exception {
    RawMember.RawWatch rawWatch = minority.watchUnderLeader("key");
    assertThat(rawWatch.created().get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();

    leader.isolate();
    await().until(() -> leader.status().getLeader() == 0);
    long noticed = System.nanoTime();
    assertNoLeader(() -> minority.kvUnderLeader(DEADLINE).put(RawMember.put("lost", "lost")));
    assertNoLeader(() -> minority.kvUnderLeader(DEADLINE).range(RawMember.get("key")));
    long refused = System.nanoTime();
    Status end = rawWatch.end().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    long ended = System.nanoTime();

    assertThat(end.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(end.getDescription()).isEqualTo("etcdserver: no leader");
    assertStaleReadGoesOn();
    new Figure(backend + ", leader isolated: calls are refused", Duration.ofMillis(100))
        .check(Duration.ofNanos(refused - noticed));
    // etcd checks once per election timeout, and ends streams after the third check without a
    // leader
    new Figure(backend + ", leader isolated: a stream is ended", Duration.ofSeconds(4))
        .check(Duration.ofNanos(ended - noticed));
    heal();
    assertMembersAgree();
  }

  private void write() {
    minority.kv(DEADLINE).put(RawMember.put("lost", "lost"));
  }

  private void read() {
    minority.kv(DEADLINE).range(RawMember.get("key"));
  }

  private static void assertNoLeader(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessage("UNAVAILABLE: etcdserver: no leader");
  }

  private void assertStaleReadGoesOn() {
    assertThat(minority.stale("key", DEADLINE)).isEqualTo("before");
  }

  private void heal() {
    leader.heal();
    cluster.awaitHealthy(PATIENCE);
  }

  private void assertMembersAgree() {
    KvClient kv = client.kv().with(call -> call.idempotent(true));
    Revision revision = kv.put("healed", "yes").header().revision();
    await()
        .ignoreExceptions() // a lagging member does not have the revision yet
        .untilAsserted(
            () ->
                assertThat(cluster.endpoints())
                    .map(url -> client.maintenance().hashKv(Endpoint.parse(url), revision).hash())
                    .hasSize(3)
                    .containsOnly(hash(revision)));
  }

  private long hash(Revision revision) {
    return client.maintenance().hashKv(Endpoint.parse(leader.endpoint()), revision).hash();
  }
}
