package dev.rondo.etcd.companion;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.activity.CallRecording;
import dev.rondo.etcd.companion.activity.ClusterEvent;
import dev.rondo.etcd.companion.activity.ClusterEventType;
import dev.rondo.etcd.companion.activity.RecordedCall;
import dev.rondo.etcd.companion.auth.Caller;
import dev.rondo.etcd.companion.text.UnitText;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

@Timeout(120)
@Slow
class SlowMemberTest {
  private static final Duration LATE = Duration.ofMillis(150);
  private static final Duration FOREVER = Duration.ofHours(1);

  private final CompanionCluster cluster = CompanionCluster.builder().start();
  private final CompanionMember member = cluster.member(0);
  private final CompanionClient client = CompanionClient.of(member).within(PATIENCE);
  private CallRecording recording;

  @BeforeEach
  void connect() {
    client.put("a", "1"); // the handshake would be late too
    recording = cluster.recordCalls();
  }

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  @Test
  void delaysResponsesAndErrorsAndRecordsTheDelay() throws Throwable {
    member.slowDown(LATE);

    assertLate(() -> client.put("a", "2"));
    assertLate(() -> client.maintenance().status(StatusRequest.getDefaultInstance()));
    assertLate(() -> assertThatThrownBy(() -> client.get("")).hasMessageContaining("not provided"));

    var calls = recording.takeEnded();
    assertThat(calls).extracting(RecordedCall::status).containsExactly("OK", "INVALID_ARGUMENT");
    assertThat(calls).allMatch(call -> call.endNanos() - call.startNanos() >= LATE.toNanos());
    assertThat(cluster.events()).extracting(ClusterEvent::type).endsWith(ClusterEventType.SLOWED);
  }

  @Test
  void delaysKeepAliveResponsesAndTheEndOfTheirStream() throws Throwable {
    long lease =
        client.leases().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
    var renewal = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    var stream = new QueuedStream<>(client.channel(), LeaseGrpc.getLeaseKeepAliveMethod());
    member.slowDown(LATE);

    assertLate(
        () -> {
          stream.call.sendMessage(renewal);
          assertThat(stream.read().getID()).isEqualTo(lease);
        });
    assertLate(
        () -> {
          stream.call.halfClose();
          assertThat(stream.end.get().isOk()).isTrue();
        });
  }

  @Test
  void delaysWatchEventsAndKeepsTheirOrderWhileTheDelayChanges() throws Throwable {
    var watch = new QueuedStream<>(client.channel(), WatchGrpc.getWatchMethod());
    var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));
    watch.call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
    assertThat(watch.read().getCreated()).isTrue();
    var engine = member.running().engine();
    member.slowDown(LATE);

    assertLate(
        () -> {
          engine.put(CompanionClient.put("a"), Caller.SERVER).get();
          assertThat(watch.read().getEventsCount()).isOne();
        });
    for (int i = 0; i < 60; i++) {
      member.slowDown(Duration.ofMillis(i % 3 == 0 ? 1 : 200));
      engine.put(CompanionClient.put("a"), Caller.SERVER).get();
    }

    var revisions = new ArrayList<Long>();
    while (revisions.size() < 60) {
      watch.read().getEventsList().forEach(event -> revisions.add(event.getKv().getModRevision()));
    }
    assertThat(revisions).isEqualTo(LongStream.range(4, 64).boxed().toList());
  }

  @Test
  void theMemberServesManyCallsWhileItHoldsTheirResponsesAndHealingSendsThem() throws Exception {
    member.slowDown(FOREVER);
    var stub = KVGrpc.newFutureStub(client.channel());

    var puts = Stream.generate(() -> stub.put(CompanionClient.put("a"))).limit(500).toList();
    awaitVersion("a", 501);

    assertThat(puts).noneMatch(Future::isDone);
    assertThat(recording.waiting()).hasSize(500);
    member.heal();
    for (var put : puts) {
      assertThat(put.get().hasHeader()).isTrue();
    }
    assertThat(recording.takeEnded()).hasSize(500).allMatch(RecordedCall::isOk);
  }

  @Test
  void aShorterDelayAppliesToHeldResponses() throws Exception {
    var put = heldPut();

    member.slowDown(Duration.ofMillis(1));

    assertThat(put.get().hasHeader()).isTrue();
  }

  @Test
  void aPausedMemberHoldsItsResponsesUntilItResumes() throws Exception {
    var put = heldPut();

    member.pause();
    member.heal();

    assertThatThrownBy(() -> put.get(200, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    assertThat(recording.waiting()).hasSize(1);
    member.resume();
    assertThat(put.get().hasHeader()).isTrue();
    assertThat(recording.takeEnded()).extracting(RecordedCall::status).containsExactly("OK");
  }

  @Test
  void aKillLosesHeldResponses() throws Exception {
    var put = heldPut();

    member.kill();

    assertThatThrownBy(put::get).hasMessageContaining("UNAVAILABLE");
    assertThat(recording.takeEnded())
        .extracting(RecordedCall::status)
        .containsExactly("UNAVAILABLE");
  }

  @Test
  void stoppingAndClosingDoNotWaitForALongDelay() throws Exception {
    var put = heldPut();

    member.stop();
    member.restart();
    cluster.close();

    assertThatThrownBy(put::get).hasMessageContaining("UNAVAILABLE");
  }

  @Test
  void theMemberIsStillSlowAfterARestart() throws Throwable {
    member.slowDown(LATE);

    member.restart();

    try (var fresh = CompanionClient.of(member).within(PATIENCE)) {
      fresh.maintenance().status(StatusRequest.getDefaultInstance());
      assertLate(() -> fresh.maintenance().status(StatusRequest.getDefaultInstance()));
    }
  }

  @Test
  void slowMembersDoNotBlockWritesThroughAnotherMember() {
    try (var three = CompanionCluster.builder().members(3).start();
        var other = CompanionClient.of(three.member(2)).within(PATIENCE)) {
      three.member(0).slowDown(FOREVER);
      three.member(1).slowDown(FOREVER);

      await().ignoreExceptions().untilAsserted(() -> other.put("a", "1"));
    }
  }

  @Test
  void aBadDelayAndAMemberThatIsDownAreRefused() {
    for (var delay :
        new Duration[] {LATE.negated(), Duration.ZERO, Duration.ofSeconds(Long.MAX_VALUE)}) {
      assertThatThrownBy(() -> member.slowDown(delay))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage(
              "delay must be positive and at most 1 h, but was " + UnitText.duration(delay));
    }
    assertThatThrownBy(() -> member.slowDown(null))
        .isInstanceOf(NullPointerException.class)
        .hasMessage("delay");
    member.kill();
    assertThatThrownBy(() -> member.slowDown(LATE)).hasMessage("m0 is down: restart() it first");

    assertThat(cluster.events())
        .extracting(ClusterEvent::type)
        .doesNotContain(ClusterEventType.SLOWED);
  }

  private Future<PutResponse> heldPut() {
    member.slowDown(FOREVER);
    var put = KVGrpc.newFutureStub(client.channel()).put(CompanionClient.put("held"));
    awaitVersion("held", 1);
    return put;
  }

  private void awaitVersion(String key, long version) {
    var engine = member.running().engine();
    await()
        .until(
            () ->
                engine.range(CompanionClient.range(key)).get().getKvsList().stream()
                    .anyMatch(kv -> kv.getVersion() == version));
  }

  private static void assertLate(Executable call) throws Throwable {
    long start = System.nanoTime();
    call.execute();
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(LATE);
  }

  private static final class QueuedStream<RequestT, ResponseT>
      extends ClientCall.Listener<ResponseT> {
    final ClientCall<RequestT, ResponseT> call;
    final CompletableFuture<Status> end = new CompletableFuture<>();
    private final BlockingQueue<ResponseT> received = new LinkedBlockingQueue<>();

    QueuedStream(Channel channel, MethodDescriptor<RequestT, ResponseT> method) {
      call = channel.newCall(method, CallOptions.DEFAULT);
      call.start(this, new Metadata());
      call.request(Integer.MAX_VALUE);
    }

    ResponseT read() throws InterruptedException {
      return received.take();
    }

    @Override
    public void onMessage(ResponseT response) {
      received.add(response);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      end.complete(status);
    }
  }
}
