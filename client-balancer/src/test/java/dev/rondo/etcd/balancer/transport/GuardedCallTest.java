package dev.rondo.etcd.balancer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.wire.KVGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a call's listener is notified of the end, no matter when the call is cancelled. */
class GuardedCallTest {
  private final ManagedChannel channel =
      NettyChannelBuilder.forAddress("127.0.0.1", 1).usePlaintext().build();

  @AfterEach
  void close() {
    channel.shutdownNow();
  }

  @Test
  void endsIfItWasCancelledBeforeItsStart() {
    List<Status.Code> ends = new ArrayList<>();
    var call =
        new InterceptedChannel(channel, List.of(), () -> {})
            .newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);

    call.cancel("the caller gave up", null);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            ends.add(status.getCode());
          }
        },
        new Metadata());

    assertThat(ends).containsExactly(Status.Code.CANCELLED);
  }
}
