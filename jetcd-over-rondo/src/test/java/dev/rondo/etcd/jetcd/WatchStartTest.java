package dev.rondo.etcd.jetcd;

import static dev.rondo.etcd.jetcd.ScriptedMember.KEY;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.WatchGrpc;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a new watch holds back the later calls of its client, and not its caller. */
@Timeout(120)
@Slow
class WatchStartTest {

  @RegisterExtension final ScriptedMember member = new ScriptedMember();
  private final ScriptedServer server = member.server;

  @BeforeEach
  void leaveWatchesWaiting() {
    server.on(WatchGrpc.getWatchMethod(), (request, call) -> {});
    server.on(KVGrpc.getTxnMethod(), (txn, call) -> call.fail(Status.NOT_FOUND));
  }

  private void createFirstWatch() {
    server.awaitReceived(WatchGrpc.getWatchMethod(), 1);
    var stream = server.calls(WatchGrpc.getWatchMethod()).get(0);
    stream.send(ScriptedMember.created(stream.requests().get(0)));
  }

  private static ByteSequence bytes(int number) {
    return ByteSequence.from(Integer.toString(number), UTF_8);
  }

  @Test
  void laterWritesAreSentOnceTheWatchExists() {
    Client client = member.connect();
    client.getWatchClient().watch(KEY, response -> {});
    List<CompletableFuture<?>> puts = new ArrayList<>();
    for (int number = 0; number < 20; number++) {
      puts.add(client.getKVClient().put(KEY, bytes(number)));
    }
    puts.remove(0).cancel(true);
    client.getMaintenanceClient().statusMember(server.endpoint()).join(); // is not held back
    assertThat(server.received(KVGrpc.getPutMethod())).isEmpty();

    createFirstWatch();

    puts.forEach(CompletableFuture::join);
    assertThat(server.received(KVGrpc.getPutMethod()))
        .map(put -> Integer.valueOf(put.getValue().toStringUtf8()))
        .containsExactlyInAnyOrderElementsOf(IntStream.range(1, 20).boxed().toList());
  }

  @Test
  void aHeldUnlockIsStillSentIfItsFutureIsCancelled() {
    Client client = member.connect();
    client.getWatchClient().watch(KEY, response -> {});
    client.getLockClient().unlock(KEY).cancel(true);

    createFirstWatch();

    server.awaitReceived(KVGrpc.getTxnMethod(), 1);
  }

  @Test
  void watchesDoNotWaitForEachOther() {
    server.on(
        WatchGrpc.getWatchMethod(),
        (request, call) -> {
          if (call.requests().size() == 1) { // shows that the server takes the ids of the client
            call.send(ScriptedMember.created(request));
          }
        });
    Client client = member.connect();

    for (int number = 0; number < 200; number++) {
      client.getWatchClient().watch(bytes(number), response -> {});
    }

    await().until(() -> server.received(WatchGrpc.getWatchMethod()).size() >= 200);
  }

  @Test
  void aWatchThatIsNeverCreatedDoesNotHoldCallsForEver() {
    Client client = member.connect();
    client.getWatchClient().watch(KEY, response -> {});

    assertThat(client.getKVClient().put(KEY, KEY)).succeedsWithin(PATIENCE);
  }

  @Test
  void aWatchThatBeginsInAnOutageComesBeforeTheNextWrite() {
    Client client = member.connect();
    server.stop();
    client.getWatchClient().watch(KEY, response -> {});
    CompletableFuture<?> put = client.getKVClient().put(KEY, KEY);
    List<Integer> putsBeforeWatch = new CopyOnWriteArrayList<>();
    server.on(
        WatchGrpc.getWatchMethod(),
        (request, call) -> {
          putsBeforeWatch.add(server.received(KVGrpc.getPutMethod()).size());
          call.send(ScriptedMember.created(request));
        });

    server.restart();

    assertThat(put).succeedsWithin(PATIENCE);
    assertThat(putsBeforeWatch).containsExactly(0);
  }

  @Test
  void aHeldCallThatDoesNotWaitForReadyFailsInAnOutage() {
    Client client = member.connect(builder -> builder.waitForReady(false));
    server.stop();
    client.getWatchClient().watch(KEY, response -> {});

    assertThatThrownBy(client.getKVClient().get(KEY)::join).hasMessageContaining("UNAVAILABLE");
  }

  @Test
  void aHeldCallFailsAtItsTimeout() {
    Client client = member.connectWithTimeout("4s");
    server.stop();
    client.getWatchClient().watch(KEY, response -> {});

    assertThatThrownBy(client.getKVClient().put(KEY, KEY)::join)
        .hasMessageContaining("no endpoint could be reached within 4 s");
  }

  @Test
  void aHeldCallFailsWhenItsClientIsClosed() {
    Client client = member.connect();
    server.stop();
    client.getWatchClient().watch(KEY, response -> {});
    CompletableFuture<?> put = client.getKVClient().put(KEY, KEY);

    client.close();

    assertThatThrownBy(put::join).hasMessageContaining("closed");
  }
}
