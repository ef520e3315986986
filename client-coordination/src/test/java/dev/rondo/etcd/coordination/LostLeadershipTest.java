package dev.rondo.etcd.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.testing.CapturedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests which cause is reported, and what is logged, when a leader loses its leadership. */
class LostLeadershipTest extends TwoProcesses {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  private void assertLoss(Runnable fault, String reason) {
    assertThatThrownBy(
            () ->
                first
                    .election("a")
                    .lead(
                        "first",
                        leadership -> {
                          fault.run();
                          cluster.runUntil("the loss", () -> !leadership.isHeld());
                        }))
        .as("the task may have written before the loss")
        .isInstanceOf(OutcomeUnknownException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void reportsADeletedKeyAsTheCause() {
    assertLoss(
        () -> {
          var unused = kv.async().delete(KeyRange.prefix("a/"));
        },
        "its key was deleted");
  }

  @Test
  void reportsAnOutageAsTheCause() {
    assertLoss(
        () -> cluster.members().forEach(SimulatedMember::kill),
        "its lease was not renewed in time: no endpoint");
  }

  @Test
  void reportsAClosedClientAsTheCause() {
    assertLoss(connection::close, "its session has ended, because the client was closed");
  }

  @Test
  void reportsAProcessPauseAsTheCause() {
    assertLoss(
        () -> {
          process.pause();
          cluster.advance(TTL);
          process.resume();
        },
        "its lease was not renewed in time: this process was paused");
  }

  @Test
  void aListenerThatUsesTheLostLeadershipIsLoggedWithoutAStackTrace() {
    Leadership leadership = first.election("a").campaign("first", FOREVER);
    leadership.onLoss(leadership::kv);

    kv.delete(KeyRange.prefix("a/"));
    cluster.advance(TTL);

    assertThat(log.text()).contains("no longer held").doesNotContain("\tat ");
  }
}
