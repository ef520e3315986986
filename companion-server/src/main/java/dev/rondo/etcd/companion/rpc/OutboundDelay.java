package dev.rondo.etcd.companion.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays all bytes that a connection sends, and its end, as a long cable does. The current delay
 * also applies to the bytes that are held already, so they keep their order.
 *
 * <p>A held write succeeds when it is flushed, as if the kernel had taken it. Otherwise streams,
 * which wait for their writes, would send only some kilobytes in each period of the delay.
 *
 * <p>All state is confined to the event loop.
 */
final class OutboundDelay extends ChannelOutboundHandlerAdapter {
  /** Beyond this, writes succeed only when the socket takes them, which stops the streams. */
  static final int BUFFER_BYTES = 16 * 1024 * 1024;

  private record DelayedWrite(ByteBuf bytes, ChannelPromise promise, long nanos) {}

  private record DelayedEnd(Runnable action, long nanos) {}

  private final LongSupplier delayNanos;
  private final Queue<DelayedWrite> held = new ArrayDeque<>();
  private final Queue<ChannelPromise> unflushed = new ArrayDeque<>();
  private final Queue<DelayedEnd> ends = new ArrayDeque<>();
  private long unsentBytes; // held, or passed on and not yet taken by the socket
  private @Nullable Future<?> timer;

  @SuppressWarnings("NullAway.Init") // set by handlerAdded, which is called first
  private ChannelHandlerContext context;

  OutboundDelay(LongSupplier delayNanos) {
    this.delayNanos = delayNanos;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    this.context = context;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (delayNanos.getAsLong() == 0 && held.isEmpty()) {
      var unused = context.write(message, promise); // the promise notifies the caller
      return;
    }
    var bytes = (ByteBuf) message;
    held.add(new DelayedWrite(bytes, promise, System.nanoTime()));
    unsentBytes += bytes.readableBytes();
    if (unsentBytes <= BUFFER_BYTES) {
      unflushed.add(promise);
    }
    startTimer();
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    for (var promise = unflushed.poll(); promise != null; promise = unflushed.poll()) {
      promise.trySuccess();
    }
    context.flush();
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    end(
        () -> {
          var unused = context.close(promise); // the promise notifies the caller
        });
  }

  /** Runs an action that ends the output, after the delay and after all bytes that were held. */
  void end(Runnable action) {
    if (!context.channel().isOpen() || (delayNanos.getAsLong() == 0 && unsentBytes == 0)) {
      action.run();
    } else {
      ends.add(new DelayedEnd(action, System.nanoTime()));
      startTimer();
    }
  }

  /** Sends what is due by the current delay. Must be called when the delay has changed. */
  void sendDue() {
    stopTimer();
    long dueBefore = System.nanoTime() - delayNanos.getAsLong();
    while (!held.isEmpty() && held.element().nanos() - dueBefore <= 0) {
      send(held.remove());
    }
    context.flush();
    while (unsentBytes == 0 && !ends.isEmpty() && ends.element().nanos() - dueBefore <= 0) {
      ends.remove().action().run();
    }
    startTimer();
  }

  private void send(DelayedWrite write) {
    int size = write.bytes().readableBytes();
    ChannelFuture written = context.write(write.bytes());
    written.addListener(
        done -> {
          unsentBytes -= size;
          if (written.isSuccess()) {
            write.promise().trySuccess();
          } else {
            write.promise().tryFailure(written.cause());
          }
          startTimer();
        });
  }

  private void startTimer() {
    if (timer != null) {
      return;
    }
    if (!held.isEmpty()) {
      timer = afterDelay(held.element().nanos());
    } else if (!ends.isEmpty() && unsentBytes == 0) {
      timer = afterDelay(ends.element().nanos());
    }
  }

  private Future<?> afterDelay(long since) {
    long left = since + delayNanos.getAsLong() - System.nanoTime();
    return context.executor().schedule(this::sendDue, left, TimeUnit.NANOSECONDS);
  }

  private void stopTimer() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  /** Called when the connection is closed. What is held is lost. */
  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    for (var write = held.poll(); write != null; write = held.poll()) {
      write.bytes().release();
      write.promise().tryFailure(new ClosedChannelException());
    }
    for (var end = ends.poll(); end != null; end = ends.poll()) {
      end.action().run(); // completes its promise
    }
    stopTimer();
  }
}
