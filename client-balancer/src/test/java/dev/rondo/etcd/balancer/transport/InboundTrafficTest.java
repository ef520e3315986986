package dev.rondo.etcd.balancer.transport;

import static dev.rondo.etcd.balancer.health.Limits.TICK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.member.FakeConnections;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which data on a socket counts as part of a response that is arriving from the member. */
class InboundTrafficTest {
  private static final int PACKET = 1_448;

  private final FakeConnections fakes = new FakeConnections();
  private final MemberHealth health = new MemberHealth(fakes.newContext(() -> {}));
  private final InboundTraffic traffic = new InboundTraffic(health);
  private final EmbeddedChannel socket = new EmbeddedChannel(traffic);

  @BeforeEach
  void identifyMember() {
    health.clock().start();
    traffic.responseArrived();
  }

  private void readForASecond(int bytesPerTick) {
    for (int i = 0; i < 20; i++) {
      assertThat(socket.writeInbound(Unpooled.wrappedBuffer(new byte[bytesPerTick])))
          .as("passed on")
          .isTrue();
      socket.releaseInbound();
      fakes.time.advance(Duration.ofNanos(TICK));
    }
  }

  @Test
  void stopsReportingInboundTrafficASecondAfterTheLastPacket() {
    readForASecond(PACKET);
    assertThat(traffic.isReceivingFor(20 * TICK)).isTrue();

    fakes.time.advance(Duration.ofSeconds(1));
    assertThat(traffic.isReceivingFor(0)).isFalse();
  }

  /**
   * If they did, the events of a busy watch would look like one large response, and a lagging
   * member would get extra time.
   */
  @Test
  void manyMessagesDoNotAddUpToALargeOne() {
    readForASecond(PACKET);
    traffic.responseArrived();
    readForASecond(PACKET);

    assertThat(traffic.isReceivingFor(21 * TICK)).isFalse();
  }

  @Test
  void responsesOfOneTickAddUpToABurstThatTheNextTickSees() {
    traffic.countResponse(3_000);
    fakes.time.advance(Duration.ofNanos(TICK));
    traffic.countResponse(3_000);
    assertThat(traffic.hasBurst()).isFalse();

    traffic.countResponse(3_000);
    traffic.responseArrived();
    fakes.time.advance(Duration.ofNanos(TICK));
    assertThat(traffic.hasBurst()).isTrue();

    fakes.time.advance(Duration.ofNanos(TICK));
    assertThat(traffic.hasBurst()).isFalse();
  }

  @Test
  void pingsDoNotCount() {
    readForASecond(17);

    assertThat(traffic.isReceivingFor(0)).isFalse();
  }

  @Test
  void aProxysErrorPagesDoNotCount() {
    readForASecond(PACKET);
    traffic.streamClosed(
        Status.UNAVAILABLE.withDescription("no healthy upstream"), /* hasTrailers= */ true);
    readForASecond(PACKET);

    assertThat(traffic.isReceivingFor(0)).isFalse();
  }
}
