package dev.rondo.etcd.integration.coordination;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.coordination.Election;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.coordination.LockHolder;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.testing.etcd.Etcdctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that {@code etcdctl lock} and {@code etcdctl elect} use the same locks and elections. */
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SharedCluster#ofThree")
class EtcdctlLockTest {
  @Parameter SharedCluster given;
  private final Etcdctl etcdctl = Etcdctl.onPath();
  private Etcd etcd;

  @BeforeEach
  void connect() {
    etcd = Etcd.builder().endpoints(given.cluster().endpoints()).build();
  }

  @AfterEach
  void close() {
    etcd.close();
  }

  private void awaitContenders(String name, int count) {
    await().until(() -> etcd.kv().get(KeyRange.prefix(name + "/")).count() == count);
  }

  @Test
  void etcdctlWaitsForALockHeldByRondo() {
    Lock lock = etcd.coordination().withHolderName("java").lock("a");
    HeldLock held = lock.acquire(ofSeconds(30));
    CompletableFuture<String> shell =
        CompletableFuture.supplyAsync(() -> given.cluster().etcdctl("lock", "a", "echo", "got it"));
    awaitContenders("a", 2);
    assertThat(shell).isNotDone();
    assertThat(lock.holders()).map(LockHolder::name).containsExactly(Optional.of("java"));

    held.close();

    assertThat(shell.join()).contains("got it");
  }

  @Test
  void rondoWaitsForALockHeldByEtcdctl(@TempDir Path folder) throws IOException {
    Path holding = Files.createFile(folder.resolve("holding"));
    CompletableFuture<String> shell =
        CompletableFuture.supplyAsync(
            () ->
                given
                    .cluster()
                    .etcdctl(
                        "lock",
                        "b",
                        "--",
                        "sh",
                        "-c",
                        "while [ -e " + holding + " ]; do sleep 0.1; done"));
    awaitContenders("b", 1);
    Lock lock = etcd.coordination().withHolderName("java").lock("b");
    assertThat(lock.tryAcquire()).isEmpty();
    CompletableFuture<HeldLock> waiting = lock.acquireAsync(ofSeconds(30));
    awaitContenders("b", 2);
    assertThat(waiting).isNotDone();
    assertThat(lock.holders()).map(LockHolder::name).containsExactly(Optional.empty());

    Files.delete(holding);

    waiting.join().close();
    shell.join();
  }

  @Test
  void rondoAndEtcdctlSeeTheSameLeader() {
    Election election = etcd.coordination().election("c");
    Leadership leadership = election.campaign("java", ofSeconds(30));
    String endpoints = "--endpoints=" + String.join(",", given.cluster().endpoints());
    assertThat(etcdctl.firstLines(List.of(endpoints, "elect", "-l", "c"), 2)).contains("java");
    leadership.close();

    etcdctl.firstLines(List.of(endpoints, "elect", "c", "shell"), 2);

    KeyValue leader = election.leader().orElseThrow();
    assertThat(leader.value().utf8()).isEqualTo("shell");
    etcd.leases().revoke(leader.lease());
  }
}
