package dev.rondo.etcd.testing.etcd;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An etcd that runs as a local process. */
final class EtcdProcess implements EtcdRunner {
  private static final long LIMIT_SECONDS = 20;

  private final String name;
  private final List<String> command; // guarded by this
  private final Path log;
  private final PeerPort peerPort;
  private @Nullable Process process; // guarded by this
  private @Nullable SignalShell shell; // started for the first signal; guarded by this

  EtcdProcess(MemberConfig plan, List<String> command) {
    this(plan.name(), command, plan.log(), new PeerPort(plan.peerAddress()));
  }

  EtcdProcess(String name, List<String> command, Path log, PeerPort peerPort) {
    this.name = name;
    this.command = new ArrayList<>(command);
    this.log = log;
    this.peerPort = peerPort;
  }

  @Override
  public void start() {
    launch();
    peerPort.awaitServing(name, this::isRunning);
  }

  private synchronized void launch() {
    if (isRunning()) {
      throw new IllegalStateException(name + " runs already");
    }
    var builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(log.toFile()));
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD"));
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + name, e);
    }
  }

  @Override
  public synchronized void kill() {
    if (process != null) {
      process.destroyForcibly();
      awaitEnd(process);
    }
  }

  @Override
  public synchronized void stop() {
    if (process != null) {
      process.destroy();
      awaitEnd(process);
    }
  }

  private void awaitEnd(Process ending) {
    try {
      if (!ending.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
        throw new IllegalStateException(name + " has not ended in " + LIMIT_SECONDS + " s");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while " + name + " was ending", e);
    }
  }

  @Override
  public synchronized void pause() {
    ProcessThreads.awaitStopped(signal("STOP"), Duration.ofSeconds(LIMIT_SECONDS));
  }

  @Override
  public void resume() {
    signal("CONT");
  }

  /** Returns the process that the signal was sent to. */
  private synchronized Process signal(String signal) {
    if (process == null || !process.isAlive()) {
      throw new IllegalStateException(name + " does not run");
    }
    if (shell == null) {
      shell = SignalShell.start();
    }
    shell.send(signal, process.pid());
    return process;
  }

  synchronized ProcessHandle handle() {
    return Objects.requireNonNull(process).toHandle();
  }

  /** Runs another executable from the next start on. Not for a member in a network namespace. */
  synchronized void setExecutable(Path etcd) {
    command.set(0, etcd.toString());
  }

  @Override
  public synchronized boolean isRunning() {
    return process != null && process.isAlive();
  }

  @Override
  public synchronized void close() {
    if (shell != null) {
      shell.close();
      shell = null;
    }
    kill();
  }
}
