package dev.rondo.etcd.companion.rpc;

import io.netty.channel.AbstractServerChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listening socket whose connections pass a {@link FaultGate}.
 *
 * <p>It accepts on a thread of its own. The JDK closes a socket that is registered with a selector
 * only when that selector runs again, so an event loop that has died would keep the port open.
 */
final class GatedListener extends AbstractServerChannel {
  private static final Logger log = LoggerFactory.getLogger(GatedListener.class);
  private static final int BACKLOG = 4096;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long STOP_TIMEOUT_MILLIS = 10_000;

  private final FaultGate gate;
  private final Consumer<ChannelPipeline> entrance;
  private final ChannelConfig config = new DefaultChannelConfig(this);
  private final ServerSocketChannel socket;
  private final Thread acceptor = new Thread(this::acceptAll);

  GatedListener(FaultGate gate, Consumer<ChannelPipeline> entrance) {
    this.gate = gate;
    this.entrance = entrance;
    try {
      this.socket = ServerSocketChannel.open();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot open a socket; check the limit on open files (ulimit -n)", e);
    }
  }

  @Override
  protected void doBind(SocketAddress address) throws IOException {
    socket.bind(address, BACKLOG);
    acceptor.setName("companion-port-" + socket.socket().getLocalPort());
    acceptor.setDaemon(true);
    acceptor.start();
  }

  private void acceptAll() {
    while (socket.isOpen()) {
      try {
        handOver(socket.accept());
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException | RuntimeException e) {
        log.warn(
            "cannot accept a connection at {}; retrying. If this repeats, check the "
                + "limit on open files (ulimit -n)",
            localAddress(),
            e);
        LockSupport.parkNanos(RETRY_NANOS); // the process may be out of file descriptors
      } catch (OutOfMemoryError e) {
        LockSupport.parkNanos(RETRY_NANOS); // the cluster ends if the heap stays full
      }
    }
  }

  private void handOver(SocketChannel accepted) throws IOException {
    try {
      var connection = new GatedConnection(accepted, gate);
      entrance.accept(connection.pipeline());
      gate.add(connection);
      pipeline().fireChannelRead(connection);
    } catch (RuntimeException | OutOfMemoryError e) {
      accepted.close();
      throw e;
    }
  }

  @Override
  protected void doClose() {
    stopAccepting();
  }

  /** Returns when clients are refused. Any thread may call it, even one that was interrupted. */
  void stopAccepting() {
    boolean wasInterrupted = Thread.interrupted();
    try {
      socket.close();
      LockSupport.unpark(acceptor);
      acceptor.join(STOP_TIMEOUT_MILLIS); // the kernel listens until accept() has returned
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot close " + this + "; the port may stay in use until the JVM exits", e);
    } catch (InterruptedException e) {
      wasInterrupted = true;
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  protected void doBeginRead() {
    // The acceptor does not wait to be asked.
  }

  @Override
  protected boolean isCompatible(EventLoop loop) {
    return true;
  }

  @Override
  protected @Nullable SocketAddress localAddress0() {
    return socket.socket().getLocalSocketAddress();
  }

  @Override
  public ChannelConfig config() {
    return config;
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public boolean isActive() {
    return isOpen() && socket.socket().isBound();
  }
}
