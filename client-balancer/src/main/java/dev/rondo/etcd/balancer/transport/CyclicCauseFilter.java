package dev.rondo.etcd.balancer.transport;

import com.google.common.base.Throwables;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;

/**
 * Keeps an exception that is among its own causes from reaching gRPC, which would follow the causes
 * forever on the event loop. An application's trust manager or key manager can throw anything.
 */
final class CyclicCauseFilter extends ChannelInboundHandlerAdapter {
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
    Throwable passed = thrown;
    try {
      var unused = Throwables.getCausalChain(thrown);
    } catch (IllegalArgumentException cycle) {
      passed = new IOException(thrown.toString());
      passed.addSuppressed(thrown);
    }
    context.fireExceptionCaught(passed);
  }
}
