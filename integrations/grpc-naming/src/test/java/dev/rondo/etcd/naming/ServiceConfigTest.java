package dev.rondo.etcd.naming;

import static dev.rondo.etcd.naming.CountingServer.call;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.Timings;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ClientCalls;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a channel with a service config of its own while its service has no instance. A channel to
 * a plain address that refuses connections is the control.
 */
@Slow
@ParameterizedClass(name = "{0} with {1}, had an instance: {2}")
@CsvSource({
  "ADDRESS, round_robin, true",
  "ADDRESS, pick_first, false",
  "ETCD, round_robin, true",
  "ETCD, round_robin, false",
  "ETCD, pick_first, true",
  "ETCD, pick_first, false"
})
class ServiceConfigTest {
  enum Target {
    ADDRESS,
    ETCD
  }

  @AutoClose
  private static final CompanionCluster cluster =
      CompanionCluster.builder().timings(Timings.FAST).start();

  @AutoClose private static final Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();

  @AutoClose private final CountingServer instance = new CountingServer();
  @AutoClose private final TcpProxy address = TcpProxy.to("127.0.0.1", instance.server.getPort());

  private final Subscription resolver =
      EtcdNaming.over(etcd, "services/").withRoundRobin(false).installResolver("own-config");

  private final List<ManagedChannel> channels = new ArrayList<>();
  private final AtomicInteger attempts = new AtomicInteger();
  private final Target target;
  private final String policy;
  private final boolean hadInstance;

  ServiceConfigTest(Target target, String policy, boolean hadInstance) {
    this.target = target;
    this.policy = policy;
    this.hadInstance = hadInstance;
  }

  @AfterEach
  void cleanUp() {
    channels.forEach(ManagedChannel::shutdownNow);
    resolver.close();
    etcd.kv().delete(KeyRange.all());
  }

  @Test
  void aWaitForReadyCallFailsAtTheConfiguredTimeout() throws Exception {
    ManagedChannel channel = channelWithoutInstance(Map.of("timeout", "0.1s"));

    Future<?> call = start(channel, CallOptions.DEFAULT.withWaitForReady());

    assertThat(outcome(call).getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
  }

  @Test
  void aCallWaitsForTheNextInstance() throws Exception {
    ManagedChannel channel = channelWithoutInstance(Map.of("waitForReady", true));
    Future<?> call = start(channel, CallOptions.DEFAULT);
    await().until(() -> attempts.get() == 1);

    addInstance(channel);

    assertThat(outcome(call)).isEqualTo(Status.OK);
  }

  @Test
  void aCallIsRetriedUntilThereIsAnInstance() throws Exception {
    Map<String, ?> retries =
        Map.of(
            "maxAttempts",
            1000.0,
            "initialBackoff",
            "0.05s",
            "maxBackoff",
            "0.05s",
            "backoffMultiplier",
            1.0,
            "retryableStatusCodes",
            List.of("UNAVAILABLE"));
    ManagedChannel channel = channelWithoutInstance(Map.of("retryPolicy", retries));
    Future<?> call = start(channel, CallOptions.DEFAULT);
    await().until(() -> attempts.get() > 1 || call.isDone());

    addInstance(channel);

    assertThat(outcome(call)).isEqualTo(Status.OK);
  }

  @Test
  void aCallWithoutWaitForReadyFailsFastAndReachesNoDeregisteredInstance() {
    ManagedChannel channel = channelWithoutInstance(Map.of("timeout", "30s"));
    int before = instance.calls.get();

    Status status = call(channel);

    assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(instance.calls).hasValue(before);
    if (target == Target.ETCD) {
      assertThat(status.getDescription())
          .contains("the service at \"services/orders/\" in etcd has no instances");
    }
  }

  /** An instance that has left etcd goes on serving, as it does for its drain time. */
  private ManagedChannel channelWithoutInstance(Map<String, ?> settings) {
    Map<String, Object> method = new HashMap<>(settings);
    method.put("name", List.of(Map.of()));
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(
                target == Target.ETCD ? "own-config:///orders" : address.authority())
            .usePlaintext()
            .maxRetryAttempts(1000)
            .defaultServiceConfig(
                Map.of("loadBalancingPolicy", policy, "methodConfig", List.of(method)))
            .build();
    channels.add(channel);
    if (hadInstance) {
      addInstance(channel);
      await().until(() -> channel.getState(true) == ConnectivityState.READY);
    }
    if (target == Target.ETCD) {
      etcd.kv().delete("services/orders/one");
    } else {
      address.refuse();
    }
    if (hadInstance) {
      await().until(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);
      awaitQueuedUpdates(channel);
    }
    return channel;
  }

  /**
   * The resolver drops the last instance in several steps. The state changes with the first, but
   * the channel has its own config back only after the second. A notification queues behind both.
   */
  private static void awaitQueuedUpdates(ManagedChannel channel) {
    var isNotified = new AtomicBoolean();
    channel.notifyWhenStateChanged(ConnectivityState.READY, () -> isNotified.set(true));
    await().untilTrue(isNotified);
  }

  private void addInstance(ManagedChannel channel) {
    if (target == Target.ETCD) {
      etcd.kv().put("services/orders/one", "{\"Addr\":\"" + address.authority() + "\"}");
    } else {
      address.heal();
      channel.resetConnectBackoff();
    }
  }

  private Future<?> start(ManagedChannel channel, CallOptions options) {
    var counter =
        new ClientStreamTracer.Factory() {
          @Override
          public ClientStreamTracer newClientStreamTracer(
              ClientStreamTracer.StreamInfo info, Metadata headers) {
            attempts.incrementAndGet();
            return new ClientStreamTracer() {};
          }
        };
    return ClientCalls.futureUnaryCall(
        channel.newCall(HealthGrpc.getCheckMethod(), options.withStreamTracerFactory(counter)),
        HealthCheckRequest.getDefaultInstance());
  }

  private static Status outcome(Future<?> call) throws Exception {
    try {
      call.get(10, SECONDS);
      return Status.OK;
    } catch (ExecutionException e) {
      return Status.fromThrowable(e);
    }
  }
}
