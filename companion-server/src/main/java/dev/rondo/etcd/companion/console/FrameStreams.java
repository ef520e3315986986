package dev.rondo.etcd.companion.console;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.http.ResponseWriter;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Sends {@link Frames} to viewers as server-sent events. The next frame waits until the socket has
 * taken the previous one, so a viewer that does not read costs no more than its recording.
 *
 * <p>All state is confined to the event loop.
 */
final class FrameStreams {
  private static final Map<String, String> HEADERS =
      Map.of("content-type", "text/event-stream", "cache-control", "no-store");
  private static final int MAX_VIEWERS = 16;

  /** A browser opens six connections to a server, and the page's buttons need one of them. */
  private static final int MAX_PAGES = 5;

  private static final long INTERVAL_MILLIS = 200;

  /** Under load the page is drawn less often: the browser shares the processor with the members. */
  private static final long BUSY_INTERVAL_MILLIS = 1000;

  private static final int BUSY_CALLS_PER_SECOND = 500;

  private final ControlledCluster cluster;
  private final ScheduledExecutorService loop;
  private final Set<Frames> viewers = new HashSet<>();
  private final Set<Frames> pages = new HashSet<>(); // the viewers that are browser tabs

  FrameStreams(ControlledCluster cluster, ScheduledExecutorService loop) {
    this.cluster = cluster;
    this.loop = loop;
  }

  void open(ResponseWriter writer, boolean isPage) throws ConsoleRefusal {
    if (viewers.size() == MAX_VIEWERS) {
      throw limitReached(MAX_VIEWERS + " event streams");
    }
    if (isPage && pages.size() == MAX_PAGES) {
      throw limitReached(MAX_PAGES + " browser tabs");
    }
    var frames = new Frames(cluster);
    viewers.add(frames);
    if (isPage) {
      pages.add(frames);
    }
    writer.onClose(() -> close(frames));
    writer.begin(HttpResponseStatus.OK, HEADERS);
    send(frames, writer);
  }

  private static ConsoleRefusal limitReached(String limit) {
    return new ConsoleRefusal(
        HttpResponseStatus.SERVICE_UNAVAILABLE,
        "the limit of " + limit + " is reached; close another console tab");
  }

  private void send(Frames frames, ResponseWriter writer) {
    if (viewers.contains(frames)) {
      writer
          .write(ByteString.copyFromUtf8("data: " + frames.next(Frames.WINDOW) + "\n\n"))
          .addListener(written -> sendLater(frames, writer));
    }
  }

  private void sendLater(Frames frames, ResponseWriter writer) {
    long millis =
        frames.callsPerSecond() > BUSY_CALLS_PER_SECOND ? BUSY_INTERVAL_MILLIS : INTERVAL_MILLIS;
    var unused = loop.schedule(() -> send(frames, writer), millis, TimeUnit.MILLISECONDS);
  }

  private void close(Frames frames) {
    viewers.remove(frames);
    pages.remove(frames);
    frames.close();
  }
}
