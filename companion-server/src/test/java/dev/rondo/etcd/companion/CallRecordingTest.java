package dev.rondo.etcd.companion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.companion.activity.CallRecording;
import dev.rondo.etcd.companion.activity.RecordedCall;
import dev.rondo.etcd.companion.auth.Caller;
import dev.rondo.etcd.companion.recording.RecordingInterceptor;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.WatchCancelRequest;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Slow
class CallRecordingTest {
  private final CompanionCluster cluster = CompanionCluster.builder().console(0, "a").start();
  private final CompanionMember member = cluster.member(0);
  private final CompanionClient client = CompanionClient.of(member);
  private final CallRecording recording = cluster.recordCalls();

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  @Test
  void recordsTheCallsOfTheApplicationButNoProbes() {
    long start = System.nanoTime();

    client.put("a", "1");
    client.members();
    client.maintenance().status(StatusRequest.getDefaultInstance());
    client.kv().range(CompanionClient.range("\0"));
    assertThatThrownBy(() -> client.get("")).hasMessageContaining("key is not provided");

    var calls = recording.takeEnded();
    assertThat(calls)
        .extracting(
            RecordedCall::member, RecordedCall::method, RecordedCall::status, RecordedCall::isOk)
        .containsExactly(
            tuple("m0", "Put", "OK", true), tuple("m0", "Range", "INVALID_ARGUMENT", false));
    assertThat(calls.get(0).client()).startsWith("grpc-java-netty/");
    assertThat(
            List.of(start, calls.get(0).startNanos(), calls.get(0).endNanos(), System.nanoTime()))
        .isSorted();
    assertThat(recording.takeEnded()).isEmpty();
  }

  @Test
  void callsToAPausedMemberAreRecordedAsWaitingAndServedInOrderOnResume() throws Exception {
    pause();
    var first = waitingPut("b");
    var second = waitingPut("c");
    assertThat(recording.waiting()).extracting(RecordedCall::status).containsOnly("WAITING");

    var direct = member.running().engine().put(CompanionClient.put("d"), Caller.SERVER).get();
    member.resume();

    assertThat(List.of(direct, first.get(), second.get()))
        .extracting(response -> response.getHeader().getRevision())
        .containsExactly(3L, 4L, 5L);
    assertThat(recording.takeEnded()).extracting(RecordedCall::status).containsExactly("OK", "OK");
    assertThat(recording.waiting()).isEmpty();
  }

  @Test
  void waitingCallsEndWhenTheClientGivesUpOrTheMemberDies() throws Exception {
    pause();

    waitingPut("b").cancel(true);
    await().until(() -> recording.waiting().isEmpty());
    var lost = waitingPut("b");
    member.restart();

    assertThatThrownBy(lost::get).hasMessageContaining("UNAVAILABLE");
    assertThat(recording.takeEnded())
        .extracting(RecordedCall::status)
        .containsExactly("CANCELLED", "UNAVAILABLE");
    var engine = cluster.awaitLeader().running().engine();
    assertThat(engine.range(CompanionClient.range("b")).get().getCount()).isZero();
  }

  @Test
  void aPausedMemberReadsABoundedNumberOfRequests() throws Exception {
    pause();
    var stub = KVGrpc.newFutureStub(client.channel());

    var puts =
        Stream.generate(() -> stub.put(CompanionClient.put("k".repeat(2000)))).limit(400).toList();

    await().until(() -> !recording.waiting().isEmpty());
    await().during(Duration.ofMillis(500)).until(() -> recording.waiting().size() < 200);
    member.resume();
    for (var put : puts) {
      assertThat(put.get().hasHeader()).isTrue();
    }
  }

  @Test
  void watchesAndStreamsAreCountedWhileTheyAreOpen() {
    var watch = client.channel().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    var create =
        WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.getDefaultInstance()).build();
    watch.start(new ClientCall.Listener<>() {}, new Metadata());

    watch.sendMessage(create);
    watch.sendMessage(create);
    await().until(() -> member.snapshot(true).watches() == 2);
    assertThat(member.snapshot(true).streams().values()).containsExactly(1);
    watch.sendMessage(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.getDefaultInstance())
            .build());
    await().until(() -> member.snapshot(true).watches() == 1);

    member.pause();
    watch.cancel("done", null);
    await().until(() -> member.snapshot(true).streams().isEmpty());
    member.resume();
    await().until(() -> member.snapshot(true).watches() == 0);
  }

  @Test
  void theConsoleRecordsOnlyWhileAViewerIsConnected() throws IOException {
    recording.close();
    var calls = new RecordingInterceptor(cluster.recorder(), "m0");
    assertThat(calls.holdIfRecording()).isFalse();

    try (var events =
        URI.create(cluster.consoleUrl().orElseThrow() + "/events").toURL().openStream()) {
      assertThat(events.read()).isPositive();
      assertThat(calls.holdIfRecording()).isTrue();
    }

    await().until(() -> !new RecordingInterceptor(cluster.recorder(), "m0").holdIfRecording());
  }

  private void pause() {
    client.put("a", "1"); // a paused member completes no handshake
    recording.takeEnded();
    member.pause();
  }

  private Future<PutResponse> waitingPut(String key) {
    int before = recording.waiting().size();
    var put = KVGrpc.newFutureStub(client.channel()).put(CompanionClient.put(key));
    await().until(() -> recording.waiting().size() > before);
    return put;
  }
}
