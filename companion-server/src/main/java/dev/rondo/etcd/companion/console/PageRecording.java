package dev.rondo.etcd.companion.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Records a cluster in order to save its last seconds as a page that stands alone. */
public final class PageRecording implements AutoCloseable {
  private final Frames frames;

  /** Starts to record. */
  public PageRecording(ControlledCluster cluster) {
    this.frames = new Frames(cluster);
  }

  /** Writes the page. For one use. */
  public void save(Path file, String title) throws IOException {
    long seconds = Math.min(frames.age().toSeconds() + 2, Frames.WINDOW.toSeconds());
    var frame = frames.next(Duration.ofSeconds(seconds));
    frame.addProperty("title", title);
    Files.write(file, ConsolePage.saved(frame).getBytes(UTF_8));
  }

  @Override
  public void close() {
    frames.close();
  }
}
