package dev.rondo.etcd.companion.consensus;

import dev.rondo.etcd.companion.consensus.ReplicatedState.StateWriter;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;

/** The state after the entry at {@code index}. It is either written, loaded or closed, once. */
public record StateSnapshot(long index, long term, StateWriter writer) implements AutoCloseable {
  private static final int PIPE_BYTES = 1 << 16;

  /** Replaces another state by this one. Uses a pipe, so that no third copy fills the heap. */
  public void loadInto(ReplicatedState target) throws IOException {
    try (var in = new PipedInputStream(PIPE_BYTES)) {
      var out = new PipedOutputStream(in);
      var thread = new Thread(() -> writeAndClose(out), "companion-state-copy");
      thread.setDaemon(true);
      thread.start();
      target.load(index, term, new BufferedInputStream(in));
    }
  }

  private void writeAndClose(OutputStream pipe) {
    try (this;
        pipe;
        var out = new BufferedOutputStream(pipe)) {
      writer.write(out);
    } catch (IOException e) {
      // The reader has closed the pipe, and reports why.
    }
  }

  @Override
  public void close() {
    writer.close();
  }
}
