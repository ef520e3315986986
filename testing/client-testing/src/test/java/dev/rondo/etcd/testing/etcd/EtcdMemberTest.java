package dev.rondo.etcd.testing.etcd;

import static dev.rondo.etcd.testing.Patience.PATIENCE_MILLIS;
import static dev.rondo.etcd.testing.Silence.readUntilSilence;
import static dev.rondo.etcd.testing.timing.Timed.timeOf;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@FullRun.Scenarios
class EtcdMemberTest {
  private static final Duration LATE = Duration.ofMillis(200);

  private final EtcdBackend backend = EtcdBackend.any();

  @Test
  void delayClientsDelaysResponses() {
    try (var cluster = backend.cluster().proxied().start()) {
      var member = cluster.member(0);

      member.delayClients(LATE);

      assertThat(timeOf(() -> cluster.probe().isServing(member.endpoint()))).isGreaterThan(LATE);
    }
  }

  @Test
  void delayPeersSlowsDownReadsAtAFollower() {
    try (var cluster = backend.cluster().members(3).partitionable().start()) {
      var follower = cluster.followers().get(0);

      follower.delayPeers(LATE);

      assertThat(timeOf(follower::isServing)).isGreaterThan(LATE);
    }
  }

  /** On a busy machine, a process runs on for some milliseconds after the signal to stop. */
  @Test
  void answersNothingFromTheMomentThatItIsPaused() throws IOException {
    byte[] request = "GET /version HTTP/1.1\r\nHost: etcd\r\n\r\n".getBytes(US_ASCII);
    try (var cluster = backend.cluster().start()) {
      var member = cluster.member(0);
      var endpoint = URI.create(member.endpoint());
      for (int i = 0; i < 100; i++) {
        try (var socket = new Socket(endpoint.getHost(), endpoint.getPort())) {
          var response = socket.getInputStream();
          socket.setSoTimeout(PATIENCE_MILLIS);

          member.pause();
          socket.getOutputStream().write(request);
          assertThat(readUntilSilence(socket, Duration.ofMillis(20))).isEmpty();

          member.resume();
          assertThat(response.readNBytes(12)).asString(US_ASCII).isEqualTo("HTTP/1.1 200");
        }
      }
    }
  }

  @Test
  void answersOnlyAfterTheFrozenPartOfAThrottle() {
    try (var cluster = backend.cluster().start()) {
      var member = cluster.member(0);

      var time =
          timeOf(
              () -> {
                member.throttle(LATE, LATE.multipliedBy(2));
                member.awaitReady();
              });

      assertThat(time).isGreaterThan(LATE);
    }
  }

  @Test
  void runsAgainOnceItIsUnthrottled() {
    try (var cluster = backend.cluster().start()) {
      var member = cluster.member(0);
      member.throttle(LATE, Duration.ofHours(1));

      member.unthrottle();

      member.awaitReady();
    }
  }

  @Test
  void refusesAThrottleThatNeverFreezes() {
    try (var cluster = backend.cluster().start()) {
      assertThatThrownBy(() -> cluster.member(0).throttle(LATE, LATE))
          .hasMessage("running must be positive and less than PT0.2S, was PT0.2S");
    }
  }
}
