package dev.rondo.etcd.messages;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that an outage is not blamed on the credentials, although it ends their tokens. */
class OutageWithLoginTest {
  private static final LoginSetup LOGINS =
      new LoginSetup(ofMinutes(5), /* isJwt= */ false, /* isStrict= */ false);

  @AutoClose
  private final SimulatedCluster cluster =
      new SimulatedCluster(new EventLoop(1), ClusterSetup.of("3.7.4").withLogins(LOGINS));

  @ParameterizedTest
  @EnumSource(Addressing.class)
  void callsAndLocksThatTimeOutAfterARestartDoNotFailWithAccessDenied(Addressing front) {
    Etcd etcd = cluster.newProcess(front).connect(Etcd.builder().user("shop", "right"));
    etcd.kv().put("key", "value");
    cluster.members().forEach(SimulatedMember::kill);
    cluster.members().forEach(SimulatedMember::heal);
    cluster.advance(ofSeconds(5));
    cluster.members().forEach(member -> member.delayClients(ofMillis(100)));
    List<CompletableFuture<?>> calls = new ArrayList<>();
    List<CompletableFuture<?>> locks = new ArrayList<>();
    for (int i = 1; i <= 100; i++) {
      CallSettings settings = CallSettings.builder().timeout(ofMillis(50 + 10L * i)).build();
      calls.add(etcd.kv().with(settings).async().get("key"));
      locks.add(
          etcd.coordination()
              .with(settings)
              .withTtl(ofMinutes(i))
              .lock("lock-" + i)
              .acquireAsync(ofSeconds(30)));
    }

    cluster.advance(ofSeconds(1));
    cluster.members().forEach(SimulatedMember::heal); // ends the delay
    cluster.advance(ofSeconds(20));

    assertThat(calls)
        .filteredOn(CompletableFuture::isCompletedExceptionally)
        .map(call -> code(call).category())
        .containsOnly(Code.Category.RETRY_LATER);
    assertThat(locks).allSatisfy(lock -> assertThat(lock).isCompleted());
  }

  @Test
  void aPasswordThatWasCorrectedDuringAnOutageIsNoLongerBlamed(@TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("password"), LoginSetup.WRONG_PASSWORD);
    Etcd etcd = cluster.newProcess().connect(Etcd.builder().userFrom("shop", file));
    assertThat(code(etcd.kv().async().get("key"))).isEqualTo(Code.AUTH_FAILED);

    cluster.members().forEach(SimulatedMember::kill);
    Files.writeString(file, "right");

    assertThat(code(etcd.kv().async().get("key"))).isEqualTo(Code.UNAVAILABLE);
  }

  private Code code(CompletableFuture<?> call) {
    return cluster.await(call.handle((result, failure) -> ((EtcdException) failure).code()));
  }
}
