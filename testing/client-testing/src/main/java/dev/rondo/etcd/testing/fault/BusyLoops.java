package dev.rondo.etcd.testing.fault;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Processes that use all the processor time that they get, until this is closed. */
public final class BusyLoops implements AutoCloseable {
  private final List<Process> loops = new ArrayList<>();

  /** Starts this many. */
  public BusyLoops(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      loops.add(
          new ProcessBuilder("sh", "-c", "while :; do :; done")
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start());
    }
  }

  @Override
  public void close() {
    loops.forEach(Process::destroyForcibly);
    loops.forEach(loop -> loop.onExit().join());
  }
}
