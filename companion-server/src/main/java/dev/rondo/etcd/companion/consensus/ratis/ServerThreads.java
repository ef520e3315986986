package dev.rondo.etcd.companion.consensus.ratis;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Starts and ends the threads of one server. All must end soon when the server is closed, but Ratis
 * does not wait for all of them.
 *
 * <p>All threads are in one thread group, because a thread inherits the group of its creator. The
 * names of threads that serve one member begin with the name of the member.
 */
final class ServerThreads {
  private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ReportingGroup group;
  private final String prefix;

  /**
   * @param peer the member's name in Ratis
   * @param failed is told if a thread dies because the JVM has run out of memory
   */
  ServerThreads(String peer, Consumer<Throwable> failed) {
    group = new ReportingGroup("member-" + peer, failed);
    prefix = peer + "@";
  }

  ThreadGroup group() {
    return group;
  }

  /**
   * Runs an action in the thread group, so that the threads that it starts are in the group as
   * well.
   */
  void run(ServerAction serverAction) throws IOException {
    var thread = begin(serverAction);
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while starting a member", e);
    }
    thread.check();
  }

  /** Closes a server and waits until its threads have ended. */
  void close(RaftServer server) throws IOException, InterruptedException {
    group.failed = error -> {}; // JDK 17 never releases a group, nor what it refers to
    var close = begin(server::close);
    close.join();
    close.check();
    endRest();
  }

  /**
   * Ends the remaining threads. Those for elections and for the leader's events sleep for up to an
   * election timeout.
   */
  private void endRest() throws InterruptedException {
    long deadline = System.nanoTime() + CLOSE_TIMEOUT_NANOS;
    for (var thread : alive()) {
      thread.interrupt();
    }
    for (var thread : alive()) {
      thread.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime())));
    }
  }

  private List<Thread> alive() {
    var threads = new Thread[group.activeCount() + 16];
    group.enumerate(threads);
    return Arrays.stream(threads)
        .filter(Objects::nonNull)
        .filter(thread -> thread.getName().startsWith(prefix))
        .toList();
  }

  /** An action on a server. */
  interface ServerAction {
    void run() throws IOException;
  }

  private StepThread begin(ServerAction serverAction) {
    var thread = new StepThread(group, serverAction);
    thread.start();
    return thread;
  }

  private static final class ReportingGroup extends ThreadGroup {
    private volatile Consumer<Throwable> failed;

    ReportingGroup(String name, Consumer<Throwable> failed) {
      super(name);
      this.failed = failed;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
      if (failure instanceof OutOfMemoryError) {
        failed.accept(failure);
      } else {
        super.uncaughtException(thread, failure);
      }
    }
  }

  private static final class StepThread extends Thread {
    private final ServerAction serverAction;
    private volatile @Nullable Throwable failure;

    StepThread(ThreadGroup group, ServerAction serverAction) {
      super(group, group.getName() + "-life");
      this.serverAction = serverAction;
      setDaemon(true);
    }

    @Override
    public void run() {
      try {
        serverAction.run();
      } catch (IOException | RuntimeException | Error e) {
        failure = e;
      }
    }

    void check() throws IOException {
      if (failure != null) {
        throw new IOException("a member's Raft server failed with " + failure, failure);
      }
    }
  }
}
