package dev.rondo.etcd.balancer.channel;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.connect.ChannelContext;
import dev.rondo.etcd.balancer.connect.ChannelListener;
import dev.rondo.etcd.balancer.connect.ConnectionSettings;
import dev.rondo.etcd.balancer.connect.DnsClient;
import dev.rondo.etcd.balancer.connect.DnsOutageLog;
import dev.rondo.etcd.balancer.connect.HostLookup;
import dev.rondo.etcd.balancer.connect.KnownHosts;
import dev.rondo.etcd.balancer.connect.TlsSettingNames;
import dev.rondo.etcd.balancer.credentials.CredentialBundle;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.health.LivenessSettings;
import dev.rondo.etcd.balancer.internal.WriteSettings;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.member.KnownCluster;
import dev.rondo.etcd.balancer.member.ProbeCredentials;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class EndpointChannelTest {
  private final ScriptedServer server = ScriptedServer.start();
  private final Scheduler scheduler = Scheduler.start();
  private final DnsClient dns = new DnsClient(List.of(), scheduler);
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
  private volatile @Nullable Runnable onNextChange; // runs in gRPC's synchronization context

  private final EndpointChannel channel =
      new EndpointChannel(
          new ChannelContext(
              new ConnectionSettings(
                  CallSettings.DEFAULT,
                  WriteSettings.DEFAULT,
                  1_000,
                  null,
                  PickPolicy.ROUND_ROBIN,
                  LivenessSettings.DEFAULT,
                  Duration.ofSeconds(3),
                  1,
                  GrpcTuning.builder().build(),
                  null,
                  null,
                  List.of(),
                  null,
                  TlsSettingNames.OF_THE_BUILDER,
                  "test",
                  null,
                  null),
              Endpoint.Scheme.HTTP,
              CredentialBundle::plaintext,
              new Listener(),
              new HostLookup(dns),
              new KnownHosts(new DnsOutageLog()),
              scheduler::executeBlocking,
              scheduler,
              new ProbeCredentials(() -> null, () -> false),
              false,
              null),
          List.of(Endpoint.parse(server.endpoint())));

  private final class Listener implements ChannelListener {
    @Override
    public void onChange() {
      Runnable action = onNextChange;
      onNextChange = null;
      if (action != null) {
        action.run();
      }
    }

    @Override
    public void onEvent(ConnectionEvent event) {
      events.add(event);
    }
  }

  @AfterEach
  void close() {
    channel.close();
    dns.close();
    scheduler.close();
    server.close();
  }

  private RangeResponse get() {
    return ClientCalls.blockingUnaryCall(
        channel.newCall(
            KVGrpc.getRangeMethod(),
            CallOptions.DEFAULT
                .withWaitForReady()
                .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS)),
        RangeRequest.getDefaultInstance());
  }

  private boolean isConnected() {
    return channel.statuses().stream()
        .anyMatch(status -> status.state() == EndpointStatus.State.CONNECTED);
  }

  /** gRPC shuts a channel down when anything throws in its synchronization context. */
  @Test
  void replacesAChannelThatGrpcHasShutDown() {
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
    channel.start();
    get();

    stopServerAndBreakChannel();
    server.restart();

    assertThat(get()).isEqualTo(RangeResponse.getDefaultInstance());
    assertThat(events).containsOnlyOnce(new ConnectionEvent.ChannelReplaced());
    await().until(this::isConnected);
  }

  private void stopServerAndBreakChannel() {
    onNextChange =
        () -> {
          throw new OutOfMemoryError("thrown by the test");
        };
    server.stop(); // triggers onNextChange
    await().until(() -> onNextChange == null);
  }

  @Test
  void aChannelIsReplacedWithoutACallAndNothingAboutTheClusterIsForgotten() {
    KnownCluster cluster = channel.cluster();
    ResponseHeader header = leads(0xc1, 5, 7);
    channel.start();
    get();
    cluster.store().observe(cluster.store().latest(), header, true);

    stopServerAndBreakChannel();
    await().until(() -> events.contains(new ConnectionEvent.ChannelReplaced()));
    leads(0xc2, 6, 9);
    server.restart();

    await()
        .untilAsserted(
            () ->
                assertThat(channel.statuses())
                    .anySatisfy(
                        status ->
                            assertThat(status.lastFailure().map(EndpointFailure::code))
                                .contains(Code.CLUSTER_ID_MISMATCH)));
    KnownCluster after = channel.cluster();
    assertThat(after.id()).isEqualTo(0xc1);
    assertThat(after.leader().leaderId()).isEqualTo(5);
    assertThat(after.leader().term()).isEqualTo(7);
    assertThat(after.store().latest().revision()).isEqualTo(header.getRevision());
  }

  @Test
  void aClusterThatWasRestoredWhileTheChannelWasReplacedMayHaveAnEarlierTerm() {
    leads(0xc1, 5, 7);
    channel.start();
    get();

    leads(0xc1, 6, 2);
    channel.replaceStuck(0);

    await().until(() -> events.contains(new ConnectionEvent.LeaderSeen(MemberId.of(6), 2)));
  }

  /**
   * Makes the server report itself as the leader of a cluster and answer reads. Returns the header
   * of its status response.
   */
  private ResponseHeader leads(long clusterId, long memberId, long term) {
    ResponseHeader header =
        ResponseHeader.newBuilder()
            .setClusterId(clusterId)
            .setMemberId(memberId)
            .setRevision(100)
            .build();
    StatusResponse status =
        StatusResponse.newBuilder().setHeader(header).setLeader(memberId).setRaftTerm(term).build();
    server.on(MaintenanceGrpc.getStatusMethod(), (request, call) -> call.reply(status));
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
    return header;
  }

  /** This can happen if the TLS files change just before the channel is closed. */
  @Test
  void replacingConnectionsAfterCloseLogsNoGrpcError() {
    List<LogRecord> failures = new CopyOnWriteArrayList<>();
    Logger grpcLog = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");
    Filter before = grpcLog.getFilter();
    grpcLog.setFilter(
        failure -> {
          failures.add(failure);
          return false;
        });
    try {
      channel.start();
      await().until(this::isConnected);
      channel.close();

      channel.replaceConnections();
    } finally {
      grpcLog.setFilter(before);
    }

    assertThat(failures).isEmpty();
  }

  @Test
  void newEndpointsAreInEffectWhenTheSetterReturns() throws Exception {
    Thread giving = Thread.currentThread();
    CountDownLatch isBusy = new CountDownLatch(1);
    channel.start();
    await().until(this::isConnected);

    onNextChange =
        () -> { // Blocks gRPC's synchronization context until the test thread waits in endpoints().
          isBusy.countDown();
          await().until(() -> giving.getState() == Thread.State.TIMED_WAITING);
        };
    server.stop();
    isBusy.await();
    channel.endpoints(List.of(Endpoint.parse("http://127.0.0.1:1")));

    assertThat(channel.statuses())
        .extracting(status -> status.endpoint().toString())
        .containsExactly("http://127.0.0.1:1");
  }
}
