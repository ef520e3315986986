package dev.rondo.etcd.balancer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.api.Test;

class FailureReasonTest {
  @Test
  void leavesOutThePipelineAndKeepsWhatFollowsIt() {
    Status status =
        Status.UNAVAILABLE.withDescription(
            "ssl exception\nChannel Pipeline: [SslHandler#0, TailContext#0]; we showed no certificate");

    assertThat(FailureReason.of(status)).isEqualTo("ssl exception; we showed no certificate");
  }
}
