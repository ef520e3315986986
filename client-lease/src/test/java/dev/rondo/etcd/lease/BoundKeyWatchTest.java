package dev.rondo.etcd.lease;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchStatus;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.wire.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class BoundKeyWatchTest {
  private static final Bytes KEY = Bytes.utf8("key");

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedProcess process = cluster.newProcess();
  private final List<ClientCall<?, ?>> watchStreams = new ArrayList<>();
  private final List<Long> startRevisions = new ArrayList<>();

  @Test
  void aKeyIsPutAgainThoughEachWatchTakesSevenSecondsToCreate() {
    GrpcTuning slow = GrpcTuning.builder().interceptor(delayingWatches(ofSeconds(7))).build();
    LeaseClient leases =
        LeaseClient.over(cluster.connect(process, Connection.builder().grpc(slow)));
    var lease = leases.selfHealing(ofMinutes(1));
    lease.bind(KEY, KEY);

    KvClient.over(cluster.connect()).delete(KEY);
    cluster.advance(ofSeconds(20));

    assertThat(leases.timeToLiveWithKeys(lease.id()).orElseThrow().keys()).containsExactly(KEY);
  }

  @Test
  void theWatchOfABoundKeyIsNotAmongTheApplicationsWatches() {
    Connection connection = cluster.connect();
    KvClient kv = KvClient.over(connection);
    LeaseClient.over(connection).selfHealing(ofMinutes(1)).bind(KEY, KEY);
    kv.watch("other", batch -> {});
    cluster.advance(ofSeconds(1));

    assertThat(kv.watches()).extracting(WatchStatus::range).containsExactly(KeyRange.key("other"));
  }

  @Test
  void afterADisconnectTheWatchAsksForNoHistoryAndTheKeyIsRestored() {
    GrpcTuning recording = GrpcTuning.builder().interceptor(delayingWatches(ofSeconds(1))).build();
    Connection connection = cluster.connect(process, Connection.builder().grpc(recording));
    LeaseClient.over(connection).selfHealing(ofMinutes(1)).bind(KEY, KEY);
    KvClient other = KvClient.over(cluster.connect());
    cluster.advance(ofSeconds(2));

    watchStreams.get(0).cancel("disconnected by the test", null);
    other.delete(KEY);
    cluster.advance(ofSeconds(5));

    assertThat(startRevisions).containsExactly(0L, 0L);
    assertThat(other.get(KEY)).isPresent();
  }

  @Test
  void theApplicationsWatchesDoNotShareTheStreamOfBoundKeys() {
    GrpcTuning recording = GrpcTuning.builder().interceptor(delayingWatches(ofSeconds(1))).build();
    Connection connection = cluster.connect(process, Connection.builder().grpc(recording));
    var lease = LeaseClient.over(connection).selfHealing(ofMinutes(1));
    lease.bind("first", "");
    lease.bind("second", "");
    cluster.advance(ofSeconds(3));

    KvClient.over(connection).watch("other", batch -> {});

    assertThat(watchStreams).hasSize(3);
    assertThat(watchStreams.get(0)).isSameAs(watchStreams.get(1)).isNotSameAs(watchStreams.get(2));
  }

  private ClientInterceptor delayingWatches(Duration delay) {
    return new ClientInterceptor() {
      @Override
      public <Q, R> ClientCall<Q, R> interceptCall(
          MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
          private boolean isCancelled;

          @Override
          public void sendMessage(Q message) {
            if (message instanceof WatchRequest request) {
              if (request.hasCreateRequest()) {
                watchStreams.add(this);
                startRevisions.add(request.getCreateRequest().getStartRevision());
              }
              process.after(delay, () -> sendUnlessCancelled(message));
            } else {
              super.sendMessage(message);
            }
          }

          private void sendUnlessCancelled(Q message) {
            if (!isCancelled) {
              super.sendMessage(message);
            }
          }

          @Override
          public void cancel(String message, Throwable cause) {
            isCancelled = true;
            super.cancel(message, cause);
          }
        };
      }
    };
  }
}
