package dev.rondo.etcd.companion.program;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.SoftReference;

/**
 * Notices a full heap even if Netty or a future swallows the {@link OutOfMemoryError}. The JVM
 * clears all soft references before it throws one. It also clears them at other times, so the probe
 * then checks that there is room for a few large requests.
 */
final class HeapProbe {
  private static final int BLOCKS = 128;
  private static final int BLOCK_BYTES = 64 * 1024;

  private HeapProbe() {}

  /** Blocks until the heap is full, and then throws {@link OutOfMemoryError}. */
  static void runUntilFull() throws InterruptedException {
    var cleared = new ReferenceQueue<Object>();
    while (true) {
      var reference = new SoftReference<>(new Object(), cleared);
      cleared.remove();
      Reference.reachabilityFence(reference);
      Reference.reachabilityFence(new byte[BLOCKS][BLOCK_BYTES]);
    }
  }
}
