package dev.rondo.etcd.companion.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits how long a client may take to send something. A paused member does not read, which is not
 * the client's fault, so the time starts again when the member resumes.
 *
 * <p>All state is confined to the event loop.
 */
final class RequestTimeout {
  private static final int SECONDS = 10;

  static final HttpReply LATE_HEAD = late("the request line and headers");
  static final HttpReply LATE_BODY = late("the request body");

  private final Channel connection;
  private @Nullable Future<?> timer; // null unless it is started
  private long stops;

  RequestTimeout(Channel connection) {
    this.connection = connection;
  }

  private static HttpReply late(String part) {
    return HttpReply.text(
        HttpResponseStatus.REQUEST_TIMEOUT,
        part + " did not arrive completely within " + SECONDS + " s");
  }

  /** Starts the time, and replaces the task of an earlier start. */
  void start(Runnable onTimeout) {
    stop();
    timer = connection.eventLoop().schedule(() -> expire(onTimeout), SECONDS, TimeUnit.SECONDS);
  }

  /** An empty write to the socket completes immediately, unless the member is paused. */
  private void expire(Runnable onTimeout) {
    long stopsBefore = stops;
    var written = connection.pipeline().firstContext().writeAndFlush(Unpooled.EMPTY_BUFFER);
    if (written.isDone()) {
      onTimeout.run();
    } else {
      written.addListener(
          resumed -> {
            if (resumed.isSuccess() && stops == stopsBefore) {
              start(onTimeout);
            }
          });
    }
  }

  void stop() {
    stops++;
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }
}
