package dev.rondo.etcd.companion;

import static dev.rondo.etcd.testing.Patience.PATIENCE_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.companion.auth.Caller;
import dev.rondo.etcd.companion.data.ForgetfulDisk;
import dev.rondo.etcd.testing.Slow;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A full heap leaves threads of Netty and Ratis dead, or waiting for good. In {@link
 * FullDiskAndHeapTest} that happens by chance; here it happens every time.
 */
@Timeout(120)
@Slow
class BrokenThreadsTest {

  private final ForgetfulDisk disk = new ForgetfulDisk();
  private final List<IllegalStateException> failures = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private CompanionCluster cluster;

  @BeforeEach
  void start(@TempDir Path home) {
    cluster =
        CompanionCluster.builder()
            .members(3)
            .dataDir(home)
            .onFailure(failures::add)
            .start(path -> disk);
  }

  @AfterEach
  void close() {
    released.complete(null);
    cluster.close();
  }

  @Test
  void aDeadEventLoopStopsAllMembers() {
    cluster.loops().execute(BrokenThreadsTest::killThisEventLoop);

    await().until(() -> CompanionClient.areRefused(cluster.endpoints()));
    await().until(() -> isDown(cluster.members()));
    assertThat(failures)
        .extracting(Throwable::getMessage)
        .singleElement()
        .asString()
        .startsWith("the cluster has stopped because")
        .endsWith("an event loop has died");
  }

  @Test
  void aFullDiskDisconnectsClientsEvenIfAllEventLoopsAreStuck() throws IOException {
    var url = URI.create(cluster.member(2).endpoint());
    try (var connection = new Socket(url.getHost(), url.getPort())) {
      connection.setSoTimeout(PATIENCE_MILLIS);
      await().until(() -> cluster.member(2).snapshot(false).connections() == 1);
      for (EventExecutor loop : cluster.loops()) {
        var isStuck = new CompletableFuture<Void>();
        loop.execute(() -> hang(isStuck));
        isStuck.join();
      }

      fillDisk();

      await().until(() -> CompanionClient.areRefused(cluster.endpoints()));
      assertThat(connection.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void aMemberThatCannotStopDoesNotKeepTheOthersRunning() {
    holdLockOf(cluster.member(0));

    fillDisk();

    await().until(() -> CompanionClient.areRefused(cluster.endpoints()));
    await().until(() -> isDown(cluster.members().subList(1, 3)));
    assertThat(failures).hasSize(1);
  }

  @Test
  void closeTimesOutOnAStuckMemberAndPreservesTheInterruptFlag() {
    holdLockOf(cluster.member(0));
    var closing = new ParallelClose(cluster.members());
    await().until(() -> isDown(cluster.members().subList(1, 3)));

    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> closing.await(Duration.ofMillis(100)))
        .hasMessage(
            "m0 has not stopped within 100 ms; it serves no clients, but its threads "
                + "may remain until the JVM exits");
    assertThat(Thread.interrupted()).isTrue();
    assertThat(CompanionClient.areRefused(cluster.endpoints())).isTrue();
  }

  /** As in a full heap: a task fails, and so does Netty's attempt to log that. */
  private static void killThisEventLoop() {
    throw new OutOfMemoryError() {
      @Override
      public String getMessage() {
        throw new OutOfMemoryError("simulated");
      }
    };
  }

  private void holdLockOf(CompanionMember member) {
    var isStuck = new CompletableFuture<Void>();
    new Thread(() -> hangWithLock(member, isStuck)).start();
    isStuck.join();
  }

  private void hangWithLock(CompanionMember member, CompletableFuture<Void> isStuck) {
    synchronized (member) {
      hang(isStuck);
    }
  }

  private void hang(CompletableFuture<Void> isStuck) {
    isStuck.complete(null);
    released.join();
  }

  /** Ends the cluster, with a write that needs no event loop. */
  private void fillDisk() {
    disk.fillUp(name -> true);
    var unused =
        cluster.awaitLeader().running().engine().put(CompanionClient.put("key"), Caller.SERVER);
  }

  private static boolean isDown(List<CompanionMember> members) {
    return members.stream().noneMatch(CompanionMember::isRunning);
  }
}
