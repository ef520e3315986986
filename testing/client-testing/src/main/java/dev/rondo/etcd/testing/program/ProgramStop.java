package dev.rondo.etcd.testing.program;

import dev.rondo.etcd.testing.TcpProxy;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A way in which a program stops that holds a key in etcd. The test calls {@link #run}, and the
 * program {@link #perform}.
 */
public enum ProgramStop {
  CLOSE(0),
  CLOSE_IN_TWO_THREADS(0),
  INTERRUPT_BEFORE(0),
  INTERRUPT_DURING(0),
  SIGTERM(143),
  EXIT_IN_CALLBACK(3),
  ETCD_AWAY(0);

  private static final String READY = "ready to stop";

  /** Makes a close last long enough to be interrupted. */
  private static final Duration DELAY = Duration.ofMillis(50);

  private static final Executor NEW_THREAD = task -> new Thread(task).start();

  private final int exitCode;

  ProgramStop(int exitCode) {
    this.exitCode = exitCode;
  }

  /**
   * Starts a program, stops it once it holds its key, and checks that its JVM ends.
   *
   * @param arguments the program gets them after the name of this constant and its endpoint
   */
  public void run(
      Class<?> program, String endpoint, List<String> arguments, BooleanSupplier holdsKey)
      throws IOException, InterruptedException {
    URI member = URI.create(endpoint);
    Path output = Files.createTempFile("rondo-program-", ".log");
    try (TcpProxy network = TcpProxy.to(member.getHost(), member.getPort())) {
      List<String> all = new ArrayList<>(List.of(name(), "http://" + network.authority()));
      all.addAll(arguments);
      Process process =
          JavaProgram.prepare(program, all)
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        JavaProgram.awaitStart()
            .until(
                () ->
                    !process.isAlive()
                        || (Files.readString(output).contains(READY) && holdsKey.getAsBoolean()));
        if (!process.isAlive() || !stop(process, network)) {
          throw new AssertionError(
              "has not ended as it should: " + process + "\n" + Files.readString(output));
        }
      } finally {
        process.destroyForcibly();
      }
    } finally {
      Files.delete(output);
    }
  }

  private boolean stop(Process process, TcpProxy network) throws IOException, InterruptedException {
    if (this == ETCD_AWAY) {
      network.refuse();
    } else {
      network.delay(DELAY);
    }
    if (this == SIGTERM) {
      process.toHandle().destroy();
    } else {
      process.getOutputStream().close();
    }
    return process.waitFor(JavaProgram.LIMIT.toSeconds(), TimeUnit.SECONDS)
        && process.exitValue() == exitCode;
  }

  /**
   * Waits for the test, and stops this program.
   *
   * @param close closes what the program holds, and then its client
   * @param callback runs a task in a callback of the client
   */
  public void perform(Runnable close, Executor callback) throws IOException, InterruptedException {
    if (exitCode != 0) {
      Runtime.getRuntime().addShutdownHook(new Thread(close));
    }
    System.out.println(READY);
    var unused = System.in.read();
    switch (this) {
      case CLOSE, ETCD_AWAY -> close.run();
      case CLOSE_IN_TWO_THREADS -> {
        var other = CompletableFuture.runAsync(close, NEW_THREAD);
        close.run();
        other.join();
      }
      case INTERRUPT_BEFORE, INTERRUPT_DURING -> closeInterrupted(close);
      case EXIT_IN_CALLBACK -> {
        callback.execute(() -> System.exit(exitCode));
        new CountDownLatch(1).await();
      }
      case SIGTERM -> throw new AssertionError("no signal has come");
    }
  }

  private void closeInterrupted(Runnable close) {
    Thread closing = Thread.currentThread();
    var interrupt =
        CompletableFuture.runAsync(
            () -> {
              while (closing.getState() != Thread.State.WAITING
                  && closing.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
              }
              closing.interrupt();
            },
            NEW_THREAD);
    if (this == INTERRUPT_BEFORE) {
      interrupt.join();
    }
    close.run();
    interrupt.join();
    if (!Thread.interrupted()) {
      throw new AssertionError("the interrupt is lost");
    }
  }
}
