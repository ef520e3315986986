package dev.rondo.etcd.testing;

import dev.rondo.etcd.testing.TcpProxy.Direction;
import dev.rondo.etcd.testing.TcpProxy.DirectionFaults;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a {@link TcpProxy}: two sockets and the data between them. Used only by the
 * thread of the proxy.
 */
final class ProxiedConnection {
  private static final int CHUNK = 64 * 1024;
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final int MOST_QUEUED = 4 * 1024 * 1024;
  private static final int PIECES_PER_SECOND = 50; // if the throughput is limited

  private final ByteBuffer arriving = ByteBuffer.allocateDirect(CHUNK);
  private final SocketChannel client;
  private final SocketChannel target;
  private final InetSocketAddress address;
  private final SelectionKey clientKey;
  private final SelectionKey targetKey;
  private final ByteFlow toTarget;
  private final ByteFlow toClient;
  private boolean connecting;
  private boolean connected;
  private boolean forgotten;

  ProxiedConnection(SocketChannel client, InetSocketAddress address, Selector selector)
      throws IOException {
    this.client = client;
    this.address = address;
    this.target = SocketChannel.open();
    this.clientKey = prepare(client, selector);
    this.targetKey = prepare(target, selector);
    this.toTarget = new ByteFlow(client, target);
    this.toClient = new ByteFlow(target, client);
  }

  private static SelectionKey prepare(SocketChannel channel, Selector selector) throws IOException {
    channel.configureBlocking(false);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    return channel.register(selector, 0);
  }

  /** Forwards the data that is due. Returns whether the connection stays open. */
  boolean move(long now, Function<Direction, DirectionFaults> treatments) {
    if (forgotten) {
      return true;
    }
    try {
      if (!connected && !connect(treatments.apply(Direction.TO_TARGET))) {
        return true;
      }
      var forward = treatments.apply(Direction.TO_TARGET);
      var backward = treatments.apply(Direction.TO_CLIENT);
      toTarget.move(now, forward);
      toClient.move(now, backward);
      clientKey.interestOps(toTarget.readInterest(forward) | toClient.writeInterest(now, backward));
      targetKey.interestOps(toClient.readInterest(backward) | toTarget.writeInterest(now, forward));
      if (toTarget.isOver() && toClient.isOver()) {
        client.close();
        target.close();
        return false;
      }
      return true;
    } catch (IOException e) {
      reset();
      return false;
    }
  }

  /** Forwards nothing more, permanently. */
  void forget() {
    forgotten = true;
    clientKey.interestOps(0);
    targetKey.interestOps(0);
  }

  long nanosToNextByte(long now, Function<Direction, DirectionFaults> treatments) {
    if (forgotten) {
      return Long.MAX_VALUE;
    }
    return Math.min(
        toTarget.nanosToNextByte(now, treatments.apply(Direction.TO_TARGET)),
        toClient.nanosToNextByte(now, treatments.apply(Direction.TO_CLIENT)));
  }

  /** Resets both sockets. */
  void reset() {
    reset(client);
    reset(target);
  }

  private static void reset(SocketChannel channel) {
    try (channel) {
      channel.setOption(StandardSocketOptions.SO_LINGER, 0);
    } catch (IOException e) {
      // The other side has closed it already.
      return;
    }
  }

  private boolean connect(DirectionFaults forward) throws IOException {
    if (forward.withheld()) {
      return false;
    }
    connected = connecting ? target.finishConnect() : target.connect(address);
    connecting = true;
    targetKey.interestOps(connected ? 0 : SelectionKey.OP_CONNECT);
    return connected;
  }

  /** The data in one direction. */
  private final class ByteFlow {
    private final SocketChannel source;
    private final SocketChannel sink;
    private final Queue<Chunk> queue = new ArrayDeque<>();
    private int queued;
    private long free = System.nanoTime(); // when the next piece may be written
    private boolean waitsForSink; // instead of a point in time
    private boolean ended; // the source sends no more data
    private boolean over; // and the end was forwarded to the sink

    ByteFlow(SocketChannel source, SocketChannel sink) {
      this.source = source;
      this.sink = sink;
    }

    void move(long now, DirectionFaults directionFaults) throws IOException {
      if (directionFaults.withheld()) {
        return;
      }
      read(now + directionFaults.delayNanos(), mostQueued(directionFaults));
      write(now, directionFaults);
      if (ended && queue.isEmpty() && !over) {
        sink.shutdownOutput();
        over = true;
      }
    }

    /**
     * Returns the maximum size of the queue. It is small if the throughput is limited, so that the
     * sender has to wait as well.
     */
    private static int mostQueued(DirectionFaults directionFaults) {
      return directionFaults.isLimited() ? CHUNK : MOST_QUEUED;
    }

    private void read(long due, int most) throws IOException {
      while (!ended && queued < most) {
        int count = source.read(arriving.clear());
        if (count == 0) {
          return;
        }
        if (count < 0) {
          ended = true;
          return;
        }
        queue.add(new Chunk(due, ByteBuffer.allocate(count).put(arriving.flip()).flip()));
        queued += count;
      }
    }

    private void write(long now, DirectionFaults directionFaults) throws IOException {
      for (var chunk = due(now); chunk != null && free - now <= 0; chunk = due(now)) {
        if (!writePiece(chunk.bytes(), now, directionFaults.bytesPerSecond())) {
          return;
        }
        if (!chunk.bytes().hasRemaining()) {
          queue.remove();
        }
      }
    }

    /** Returns whether the sink has accepted any data. */
    private boolean writePiece(ByteBuffer bytes, long now, long bytesPerSecond) throws IOException {
      int end = bytes.limit();
      long piece = Math.max(1, bytesPerSecond / PIECES_PER_SECOND);
      bytes.limit((int) Math.min(end, bytes.position() + piece));
      int written = sink.write(bytes);
      bytes.limit(end);
      queued -= written;
      free = now + written * NANOS_PER_SECOND / bytesPerSecond;
      return written > 0;
    }

    private @Nullable Chunk due(long now) {
      var chunk = queue.peek();
      return chunk != null && chunk.due() - now <= 0 ? chunk : null;
    }

    int readInterest(DirectionFaults directionFaults) {
      return directionFaults.withheld() || ended || queued >= mostQueued(directionFaults)
          ? 0
          : SelectionKey.OP_READ;
    }

    int writeInterest(long now, DirectionFaults directionFaults) {
      waitsForSink = !directionFaults.withheld() && due(now) != null && free - now <= 0;
      return waitsForSink ? SelectionKey.OP_WRITE : 0;
    }

    long nanosToNextByte(long now, DirectionFaults directionFaults) {
      var chunk = queue.peek();
      return chunk == null || directionFaults.withheld() || waitsForSink
          ? Long.MAX_VALUE
          : Math.max(0, Math.max(chunk.due() - now, free - now));
    }

    boolean isOver() {
      return over;
    }
  }

  private record Chunk(long due, ByteBuffer bytes) {}
}
