package dev.rondo.etcd.integration.jetcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.integration.LostResponses;
import dev.rondo.etcd.integration.jetcd.program.Recorder;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.SystemProperty;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.kv.PutResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.Util;
import io.etcd.jetcd.watch.WatchResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that programs for jetcd outlast what they outlast on jetcd, and learn of the rest. */
@Timeout(180)
@FullRun.Scenarios
class JetcdOutageTest {
  private static final ByteSequence KEY = ByteSequence.from("key", UTF_8);
  private static final Duration LONG_WAIT = Duration.ofSeconds(90);

  @RegisterExtension final CapturedLog log = new CapturedLog();

  private static EtcdClusterBuilder etcd() {
    return EtcdBackend.real().get(0).cluster();
  }

  private static ScriptedServer stopped() {
    ScriptedServer server = ScriptedServer.start();
    server.stop();
    return server;
  }

  private static Path backUp(Client client, Path folder) throws IOException {
    Path backup = folder.resolve("backup.db");
    try (OutputStream file = Files.newOutputStream(backup)) {
      client.getMaintenanceClient().snapshot(file).join();
    }
    return backup;
  }

  private static ClientBuilder builder(EtcdCluster cluster) {
    return Client.builder().endpoints(Util.toURIs(cluster.endpoints()));
  }

  private static void stayOpenFor(Duration time, List<CompletableFuture<?>> calls) {
    await()
        .during(time)
        .atMost(time.multipliedBy(2))
        .untilAsserted(() -> assertThat(calls).noneMatch(CompletableFuture::isDone));
  }

  @Test
  void callsSurviveAFreezeOfTheOnlyMember() {
    try (EtcdCluster cluster = etcd().start();
        Client client = builder(cluster).retryMaxDuration(Duration.ofMillis(1_500)).build()) {
      KV kv = client.getKVClient();
      long revision = kv.put(KEY, KEY).join().getHeader().getRevision();
      long lease = client.getLeaseClient().grant(600).join().getID();
      cluster.member(0).pause();
      List<CompletableFuture<?>> calls =
          List.of(
              kv.put(KEY, KEY),
              kv.put(KEY, KEY, PutOption.builder().withAutoRetry().build()),
              kv.get(KEY),
              kv.compact(revision),
              client.getLeaseClient().grant(600),
              client.getLeaseClient().revoke(lease),
              client.getClusterClient().listMember(),
              client.getMaintenanceClient().snapshot(OutputStream.nullOutputStream()));

      stayOpenFor(Duration.ofSeconds(12), calls);
      cluster.member(0).resume();

      calls.forEach(call -> assertThat(call).succeedsWithin(LONG_WAIT));
      assertThat(kv.get(KEY).join().getKvs().get(0).getVersion()).isEqualTo(3);
    }
  }

  /** Returns once all members have served the client, and its writes go to the leader. */
  private static void awaitAll(EtcdCluster cluster, KV kv) {
    Set<Long> served = new HashSet<>();
    while (served.size() < cluster.members().size()) {
      served.add(kv.get(KEY).join().getHeader().getMemberId());
    }
    long leader = cluster.leader().id();
    await()
        .atMost(LONG_WAIT)
        .until(() -> kv.put(KEY, KEY).join().getHeader().getMemberId() == leader);
  }

  @Test
  void aPlainWriteWaitsForItsMemberWhileLaterOnesGoElsewhere() {
    try (EtcdCluster cluster = etcd().members(3).proxied().start();
        Client client = builder(cluster).build()) {
      KV kv = client.getKVClient();
      awaitAll(cluster, kv);
      TcpProxy leader = cluster.leader().proxy();
      long connections = leader.accepted();
      leader.blackhole();
      CompletableFuture<?> waiting = kv.put(KEY, KEY);

      await().atMost(LONG_WAIT).until(() -> leader.accepted() > connections);
      kv.put(KEY, KEY).join();
      stayOpenFor(Duration.ofSeconds(4), List.of(waiting));
      leader.heal();

      assertThat(waiting).succeedsWithin(LONG_WAIT);
    }
  }

  @Test
  void anExactlyOnceWriteDoesNotWaitForItsMember() {
    try (var property = SystemProperty.set("rondo.jetcd.exactlyOnce", "true");
        EtcdCluster cluster = etcd().members(3).proxied().start();
        Client client = builder(cluster).keepaliveTime(null).build()) {
      awaitAll(cluster, client.getKVClient());

      cluster.leader().proxy().blackhole();

      assertThat(client.getKVClient().put(KEY, KEY)).succeedsWithin(LONG_WAIT);
    }
  }

  /** Returns the members that were killed, once the last one sees no leader. */
  private static List<EtcdMember> loseQuorum(EtcdCluster cluster, KV kv) {
    awaitAll(cluster, kv);
    EtcdMember last = cluster.leader();
    List<EtcdMember> others = cluster.followers();
    others.forEach(EtcdMember::kill);
    await().atMost(LONG_WAIT).until(() -> last.status().getLeader() == 0);
    return others;
  }

  @Test
  void callsFailAfterMoreThanThirtySecondsWithoutALeader() {
    try (EtcdCluster cluster = etcd().members(3).start();
        Client client = builder(cluster).build()) {
      KV kv = client.getKVClient();
      loseQuorum(cluster, kv);
      long start = System.nanoTime();

      List<CompletableFuture<?>> calls =
          List.of(kv.get(KEY), kv.put(KEY, KEY), client.getLeaseClient().grant(5));

      for (CompletableFuture<?> call : calls) {
        assertThatThrownBy(call::join).hasMessageContaining("UNAVAILABLE: etcdserver: no leader");
      }
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(30));
    }
  }

  @Test
  void aWatchThatBeginsWithoutALeaderMissesNoChange() {
    try (EtcdCluster cluster = etcd().members(3).start();
        Client client = builder(cluster).build()) {
      KV kv = client.getKVClient();
      List<EtcdMember> away = loseQuorum(cluster, kv);
      Recorder<WatchResponse> seen = new Recorder<>();
      client.getWatchClient().watch(KEY, seen::onNext, seen::onError);
      CompletableFuture<PutResponse> put = kv.put(KEY, KEY);
      kv.get(KEY, GetOption.builder().withSerializable(true).build()).join();
      stayOpenFor(Duration.ofSeconds(6), List.of(put)); // longer than a watch holds it back

      away.forEach(EtcdMember::restart);

      assertThat(seen.next().getEvents().get(0).getKeyValue().getModRevision())
          .isEqualTo(put.join().getHeader().getRevision());
    }
  }

  @Test
  void aKeepAliveThatCannotRenewInTimeCallsOnErrorAndThenOnCompleted() {
    try (EtcdCluster cluster = etcd().start();
        Client client = builder(cluster).build()) {
      Recorder<LeaseKeepAliveResponse> renewals = new Recorder<>();
      client.getLeaseClient().keepAlive(client.getLeaseClient().grant(5).join().getID(), renewals);
      renewals.next();

      cluster.member(0).kill();

      assertThat(renewals.end()).isEqualTo("onError EtcdException UNAVAILABLE");
      assertThat(renewals.end()).isEqualTo("onCompleted");
    }
  }

  @Test
  void aWaitingLockQueuesAgainAfterARestore(@TempDir Path folder) throws IOException {
    try (EtcdCluster cluster = etcd().start();
        Client client = builder(cluster).build()) {
      Lock locks = client.getLockClient();
      long holder = client.getLeaseClient().grant(600).join().getID();
      long waiter = client.getLeaseClient().grant(600).join().getID();
      Path backup = backUp(client, folder);
      locks.lock(KEY, holder).join();
      CompletableFuture<?> waiting = locks.lock(KEY, waiter);
      awaitQueueOf(2, client);

      cluster.restoreWithNewIds(backup);

      assertThat(waiting).succeedsWithin(LONG_WAIT);
    }
  }

  @Test
  void aCancelledLockIsCleanedUpEvenIfItReusesARevisionFromBeforeARestore(@TempDir Path folder)
      throws IOException {
    AtomicBoolean isLosing = new AtomicBoolean();
    var losing = new LostResponses(method -> method.equals("Txn") && isLosing.get());
    try (EtcdCluster cluster = etcd().start();
        Client client = builder(cluster).interceptor(losing).build()) {
      long lease = client.getLeaseClient().grant(600).join().getID();
      Path backup = backUp(client, folder);
      client.getLockClient().lock(KEY, lease).join();
      cluster.restoreWithNewIds(backup);
      awaitQueueOf(0, client);
      isLosing.set(true);
      CompletableFuture<?> locking = client.getLockClient().lock(KEY, lease);
      awaitQueueOf(1, client);

      locking.cancel(true);
      isLosing.set(false);

      awaitQueueOf(0, client);
    }
  }

  private static void awaitQueueOf(long length, Client client) {
    GetOption queue = GetOption.builder().isPrefix(true).build();
    await()
        .atMost(LONG_WAIT)
        .until(() -> client.getKVClient().get(KEY, queue).join().getCount() == length);
  }

  @ParameterizedTest(name = "another endpoint stays away: {0}")
  @ValueSource(booleans = {false, true})
  void aClientAcceptsANewClusterIdOnlyIfAllItsEndpointsReportIt(
      boolean hasOther, @TempDir Path folder) throws IOException {
    try (EtcdCluster cluster = etcd().start();
        ScriptedServer other = stopped();
        Client client =
            Client.builder()
                .endpoints(
                    Util.toURIs(
                        List.of(cluster.endpoints().get(0), other.endpoint())
                            .subList(0, hasOther ? 2 : 1)))
                .build()) {
      KV kv = client.getKVClient();
      long before = kv.put(KEY, KEY).join().getHeader().getClusterId();

      cluster.restoreWithNewIds(backUp(client, folder));

      var read = kv.get(KEY);
      if (hasOther) {
        await().until(() -> log.text().contains("still missing: [" + other.endpoint()));
        assertThat(read).isNotCompleted();
      } else {
        assertThat(read)
            .succeedsWithin(LONG_WAIT)
            .matches(found -> found.getHeader().getClusterId() != before);
        assertThat(log.text()).contains("belongs to another cluster now");
      }
      assertThat(log.text()).doesNotContain("allowNewCluster");
    }
  }
}
