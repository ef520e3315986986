package dev.rondo.etcd.testing.fault;

import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Delays each {@code fdatasync} of a member with {@code strace}, until it is closed. Since 3.5, the
 * cluster needs the flag {@code --unsafe-no-fsync=false}.
 */
public final class SlowDisk implements ActiveFault {
  private final Process strace;
  private final Path trace;

  /** Starts the fault. */
  public SlowDisk(EtcdMember member, Duration delay) {

    trace = member.log().resolveSibling(member.name() + ".strace");
    ProcessBuilder command =
        new ProcessBuilder(
                OutsideProgram.STRACE.require(),
                "-f",
                "-e",
                "trace=fdatasync",
                "-e",
                "inject=fdatasync:delay_enter=" + delay.toNanos() / 1_000,
                "-p",
                Long.toString(member.process().pid()))
            .redirectError(trace.toFile());
    try {
      strace = command.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Polling.await(
        "strace has attached",
        Duration.ofSeconds(30),
        () -> !strace.isAlive() || Files.readString(trace).contains("attached"));
    if (!strace.isAlive()) {
      throw new MissingPrerequisite("the permission to trace processes");
    }
  }

  /** Returns the number of syncs that were delayed so far. */
  public long delayedSyncs() throws IOException {
    return Files.readString(trace).lines().filter(line -> line.contains("DELAYED")).count();
  }

  @Override
  public void close() {
    strace.destroy();
    strace.onExit().join();
  }
}
