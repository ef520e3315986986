package dev.rondo.etcd.companion;

import static dev.rondo.etcd.companion.CompanionClient.range;
import static dev.rondo.etcd.companion.CompanionFront.CONNECTIONS;
import static dev.rondo.etcd.companion.CompanionFront.REQUESTS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.activity.RecordedCall;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what clients see of three members and their faults through a front. */
@Timeout(120)
@Slow
class CompanionFrontTest {
  private static final Duration LONG_WAIT = Duration.ofSeconds(30);
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final PutRequest LARGE_PUT =
      PutRequest.newBuilder()
          .setKey(KEY)
          .setValue(ByteString.copyFrom(new byte[1_400_000]))
          .build();

  private final List<CompanionClient> clients = new ArrayList<>();
  private CompanionFront kind;
  private CompanionCluster cluster;

  /** A stream with one watch, which takes a response only when the test asks for it. */
  private static final class ManualWatch extends ClientCall.Listener<WatchResponse> {
    private final List<WatchResponse> responses = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Status> end = new CompletableFuture<>();
    private final ClientCall<WatchRequest, WatchResponse> call;

    ManualWatch(CompanionClient client) {
      call = client.channel().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    }

    /** Creates the watch, and returns the ID of the member that serves it. */
    long create() {
      call.start(this, new Metadata());
      var request = WatchCreateRequest.newBuilder().setKey(KEY);
      call.sendMessage(WatchRequest.newBuilder().setCreateRequest(request).build());
      call.request(1);
      await().atMost(LONG_WAIT).until(() -> !responses.isEmpty());
      return responses.get(0).getHeader().getMemberId();
    }

    int events() {
      return responses.stream().mapToInt(WatchResponse::getEventsCount).sum();
    }

    @Override
    public void onMessage(WatchResponse response) {
      responses.add(response);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      end.complete(status);
    }
  }

  @AfterEach
  void stop() {
    clients.forEach(CompanionClient::close);
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void l4BalancerAssignsConnectionsToMembersRoundRobin() {
    start(CONNECTIONS);

    var answers = new ArrayList<List<Long>>();
    for (int i = 0; i < 4; i++) {
      var client = connect();
      answers.add(Stream.generate(() -> answerer(client)).limit(3).distinct().toList());
    }

    assertThat(answers).isEqualTo(ids(0, 1, 2, 0).stream().map(List::of).toList());
  }

  @Test
  void l7BalancerAssignsCallsAndStreamsToMembersRoundRobin() {
    start(REQUESTS);
    var client = connect();

    var answers =
        List.of(
            answerer(client), new ManualWatch(client).create(), answerer(client), answerer(client));

    assertThat(answers).isEqualTo(ids(0, 1, 2, 0));
    assertThat(cluster.members()).allMatch(member -> member.snapshot(false).connections() == 1);
  }

  @ParameterizedTest
  @EnumSource
  void aMemberIsSkippedWhileItIsDown(CompanionFront kind) {
    start(kind);
    assertThat(answerers(3)).isEqualTo(ids(0, 1, 2));

    cluster.member(1).kill();
    assertThat(answerers(4)).containsExactlyInAnyOrderElementsOf(ids(0, 0, 2, 2));
    cluster.member(1).restart();
    assertThat(answerers(3)).containsExactlyInAnyOrderElementsOf(ids(0, 1, 2));
    cluster.awaitReady(LONG_WAIT);
    cluster.member(2).stop();
    assertThat(answerers(4)).containsExactlyInAnyOrderElementsOf(ids(0, 0, 1, 1));
  }

  @ParameterizedTest
  @EnumSource
  void aKillEndsOnlyTheStreamsAtThatMember(CompanionFront kind) throws Exception {
    start(kind);
    List<ManualWatch> watches = new ArrayList<>();
    for (long id : ids(0, 1, 2)) { // one after the other, so that they connect in this order
      ManualWatch watch = new ManualWatch(next());
      assertThat(watch.create()).isEqualTo(id);
      watches.add(watch);
    }

    cluster.member(1).kill();

    assertThat(watches.get(1).end.get(30, SECONDS).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    cluster.awaitLeader();
    next().put("key", "value");
    for (var watch : List.of(watches.get(0), watches.get(2))) {
      watch.call.request(1);
      await().atMost(LONG_WAIT).until(() -> watch.events() == 1);
    }
  }

  @Test
  void aKillResetsTheConnection() throws IOException {
    start(CONNECTIONS);
    try (var socket = socket()) {
      await().until(() -> cluster.member(0).snapshot(false).connections() == 1);

      cluster.member(0).kill();

      assertThatThrownBy(socket.getInputStream()::read).isInstanceOf(SocketException.class);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aPausedMemberGetsItsShareAndAnswersWhenItResumes(CompanionFront kind) throws Exception {
    start(kind);
    cluster.member(1).pause();

    var reads = Stream.generate(() -> read(next())).limit(3).toList();

    await().atMost(LONG_WAIT).until(() -> reads.stream().filter(Future::isDone).count() == 2);
    var held = reads.stream().filter(read -> !read.isDone()).findAny().orElseThrow();
    cluster.member(1).resume();
    assertThat(held.get(30, SECONDS).getHeader().getMemberId()).isEqualTo(cluster.member(1).id());
  }

  @Test
  void largeCallsThatWaitForAPausedMemberDoNotHoldUpOthers() {
    start(REQUESTS);
    cluster.moveLeader(0);
    var kv = KVGrpc.newFutureStub(connect().channel());
    cluster.member(1).pause();

    var puts = Stream.generate(() -> kv.put(LARGE_PUT)).limit(12).toList();

    await().atMost(LONG_WAIT).until(() -> puts.stream().filter(Future::isDone).count() == 8);
    cluster.member(1).resume();
    assertThat(puts).allSatisfy(put -> assertThat(put).succeedsWithin(LONG_WAIT));
  }

  @ParameterizedTest
  @EnumSource
  void anIsolatedMemberStillGetsCallsAndItsNoLeaderErrorIsForwarded(CompanionFront kind) {
    start(kind);
    cluster.moveLeader(0);
    var isolated = cluster.member(1);
    isolated.isolate();
    await().atMost(LONG_WAIT).until(() -> !isolated.follows(cluster.member(0).id()));
    cluster.awaitReady(LONG_WAIT);

    next().kvUnderALeader().range(range("key"));
    assertThatThrownBy(() -> next().kvUnderALeader().range(range("key")))
        .hasMessage("UNAVAILABLE: etcdserver: no leader");
    next().kvUnderALeader().range(range("key"));
  }

  @ParameterizedTest
  @EnumSource
  void callsFailWhileAllMembersAreDown(CompanionFront kind) {
    start(kind);

    cluster.members().forEach(CompanionMember::kill);

    assertThatThrownBy(() -> answerer(next())).hasMessageStartingWith("UNAVAILABLE");
    cluster.member(2).restart();
    assertThat(answerers(1)).isEqualTo(ids(2));
  }

  @ParameterizedTest
  @EnumSource
  void aMemberThatJoinsGetsItsShare(CompanionFront kind) {
    start(kind);

    cluster.addMember();

    assertThat(answerers(4)).isEqualTo(ids(0, 1, 2, 3));
  }

  @ParameterizedTest
  @EnumSource
  void aWatchThatIsReadLateGetsAllEvents(CompanionFront kind) {
    start(kind);
    var watch = new ManualWatch(next());
    watch.create();
    var put = LARGE_PUT.toBuilder().setValue(LARGE_PUT.getValue().substring(0, 500_000)).build();
    for (int i = 0; i < 20; i++) {
      next().kv().put(put);
    }

    watch.call.request(20);

    await().atMost(LONG_WAIT).until(() -> watch.events() == 20);
  }

  @Test
  void membersSeeTheUserAgentAndTheCancellationOfAnyNumberOfCalls() {
    start(REQUESTS);
    var client = connect();
    answerers(3);
    try (var recording = cluster.recordCalls()) {
      cluster.members().forEach(CompanionMember::pause);
      var reads = Stream.generate(() -> read(client)).limit(300).toList();
      await().atMost(LONG_WAIT).until(() -> recording.waiting().size() == 300);
      assertThat(recording.waiting())
          .extracting(RecordedCall::client)
          .allMatch(agent -> agent.startsWith("grpc-java-netty/"));

      reads.forEach(read -> read.cancel(true));

      await().atMost(LONG_WAIT).until(() -> recording.waiting().isEmpty());
      assertThat(client.channel().getState(false)).isEqualTo(ConnectivityState.READY);
    }
  }

  @ParameterizedTest
  @EnumSource
  void closesTheConnectionsToTheMembersWhenTheirClientDisconnects(CompanionFront kind) {
    start(kind);
    answerers(3);
    new ManualWatch(next()).create();

    clients.forEach(CompanionClient::close);

    await()
        .until(
            () -> cluster.members().stream().allMatch(m -> m.snapshot(false).connections() == 0));
  }

  @ParameterizedTest
  @EnumSource
  void closingTheClusterEndsTheFrontAndItsConnections(CompanionFront kind) throws Exception {
    start(kind);
    var client = connect();
    var watch = new ManualWatch(client);
    watch.create();
    cluster.member(0).pause();

    cluster.close();

    assertThat(watch.end.get(30, SECONDS).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    await().until(() -> client.channel().getState(false) != ConnectivityState.READY);
    assertThat(CompanionClient.areRefused(List.of(front()))).isTrue();
  }

  @Test
  void l4BalancerForwardsHttp1Requests() throws IOException {
    start(CONNECTIONS);

    assertThat(getVersion()).startsWith("HTTP/1.1 200").contains(CompanionCluster.ETCD_VERSION);
  }

  @Test
  void l7BalancerDropsHttp1ConnectionsAndKeepsServing() throws IOException {
    start(REQUESTS);

    assertThat(getVersion()).doesNotContain(CompanionCluster.ETCD_VERSION);

    assertThat(answerers(1)).isEqualTo(ids(0));
  }

  private void start(CompanionFront kind) {
    this.kind = kind;
    cluster = CompanionCluster.builder().members(3).front(kind).start();
  }

  private String front() {
    return cluster.frontEndpoint().orElseThrow();
  }

  private Socket socket() throws IOException {
    var url = URI.create(front());
    var socket = new Socket(url.getHost(), url.getPort());
    socket.setSoTimeout((int) LONG_WAIT.toMillis());
    return socket;
  }

  private String getVersion() throws IOException {
    try (var socket = socket()) {
      var request = "GET /version HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }
  }

  private CompanionClient connect() {
    var client = CompanionClient.of(front());
    clients.add(client);
    return client;
  }

  /** Returns a client whose next call goes to the next member. */
  private CompanionClient next() {
    return kind == CONNECTIONS || clients.isEmpty() ? connect() : clients.get(0);
  }

  private List<Long> answerers(int calls) {
    return Stream.generate(() -> answerer(next())).limit(calls).toList();
  }

  private static long answerer(CompanionClient client) {
    var request = range("key").toBuilder().setSerializable(true).build();
    return client.kv().range(request).getHeader().getMemberId();
  }

  private static Future<RangeResponse> read(CompanionClient client) {
    var request = range("key").toBuilder().setSerializable(true).build();
    return KVGrpc.newFutureStub(client.channel()).range(request);
  }

  private List<Long> ids(Integer... numbers) {
    return Stream.of(numbers).map(number -> cluster.member(number).id()).toList();
  }
}
