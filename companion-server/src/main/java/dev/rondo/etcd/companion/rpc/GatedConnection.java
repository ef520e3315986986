package dev.rondo.etcd.companion.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that does not use its socket while its {@link FaultGate} is shut, except to read
 * ahead. Handlers still write to Netty's buffer, which then fills up as it does for a client that
 * does not read. What they write passes an {@link OutboundDelay} first.
 *
 * <p>All methods but {@link #cutOff} must be called on the event loop.
 */
final class GatedConnection extends NioSocketChannel {
  private static final Logger log = LoggerFactory.getLogger(GatedConnection.class);

  private final FaultGate gate;
  private final GateHandler gateHandler = new GateHandler();
  private final OutboundDelay outboundDelay;
  private long bytesWhileShut;

  GatedConnection(SocketChannel socket, FaultGate gate) {
    super(socket);
    this.gate = gate;
    this.outboundDelay = new OutboundDelay(gate::delayNanos);
    pipeline().addFirst(gateHandler, outboundDelay);
  }

  void applyDelay() {
    outboundDelay.sendDue();
  }

  /** Does not pass the pipeline, and would otherwise overtake the bytes that are delayed. */
  @Override
  public ChannelFuture shutdownOutput(ChannelPromise promise) {
    outboundDelay.end(
        () -> {
          var unused = super.shutdownOutput(promise); // the promise notifies the caller
        });
    return promise;
  }

  void hold() {
    if (!mayRead()) {
      clearReadPending();
    }
  }

  private boolean mayRead() {
    return gate.allowsReading(bytesWhileShut);
  }

  void release() {
    bytesWhileShut = 0;
    unsafe().forceFlush();
    // The handlers always want to read, but their requests were ignored while the gate was shut.
    read();
    gateHandler.release();
  }

  /** Closes the connection with a TCP reset. */
  void reset() {
    try {
      config().setSoLinger(0);
    } catch (ChannelException e) {
      log.debug("the connection was closed already", e);
    }
    hangUp();
  }

  /** Closes the socket directly: handlers of the pipeline could still write, or delay the close. */
  void hangUp() {
    unsafe().close(voidPromise());
  }

  /** Ends both directions without the event loop, which closes the socket if it still runs. */
  void cutOff() {
    try {
      javaChannel().shutdownOutput().shutdownInput();
    } catch (IOException e) {
      log.debug("the connection was closed already", e);
    }
  }

  @Override
  protected void doBeginRead() throws Exception {
    if (mayRead()) {
      super.doBeginRead();
    }
  }

  @Override
  protected int doReadBytes(ByteBuf into) throws Exception {
    if (!mayRead()) {
      clearReadPending();
      return 0;
    }
    int bytes = super.doReadBytes(into);
    if (gate.isShut() && bytes > 0) {
      bytesWhileShut += bytes;
    }
    return bytes;
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer waiting) throws Exception {
    if (gate.isShut()) {
      clearOpWrite();
    } else {
      super.doWrite(waiting);
    }
  }

  /**
   * The handler next to the socket. It tells the gate when the connection has its event loop, and
   * delays closing while the gate is shut.
   */
  private final class GateHandler extends ChannelDuplexHandler {
    private final Queue<Runnable> closing = new ArrayDeque<>();

    @Override
    public void channelRegistered(ChannelHandlerContext context) {
      gate.enter(GatedConnection.this);
      context.fireChannelRegistered();
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
      if (gate.isShut()) {
        closing.add(() -> closeNow(context, promise));
      } else {
        closeNow(context, promise);
      }
    }

    private static void closeNow(ChannelHandlerContext context, ChannelPromise promise) {
      var unused = context.close(promise); // the promise notifies the caller
    }

    void release() {
      for (var close = closing.poll(); close != null; close = closing.poll()) {
        close.run();
      }
    }
  }
}
