package dev.rondo.etcd.integration.jetcd.faults.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.options.GetOption;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What the actors of a round share.
 *
 * @param prefix of all keys of this round and this process
 * @param patience how long an actor waits for something that should become true
 */
record Stage(Client client, String prefix, Notebook notebook, Duration patience) {
  static final GetOption PREFIX = GetOption.builder().isPrefix(true).build();

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  ByteSequence key(String name) {
    return bytes(prefix + name);
  }

  KV kv() {
    return client.getKVClient();
  }

  /** Grants a lease that outlasts the round. */
  long lease() {
    return insist(() -> client.getLeaseClient().grant(600)).getID();
  }

  /**
   * Repeats a call until it succeeds, and notes nothing. For calls that cannot be compared, because
   * each client makes them at another time.
   */
  static <T> T insist(Supplier<CompletableFuture<T>> call) {
    while (true) {
      try {
        return call.get().join();
      } catch (CompletionException e) {
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
    }
  }

  /** Returns whether a condition becomes true in time. */
  boolean eventually(BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > patience.toNanos()) {
        return false;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    return true;
  }

  /** Runs a task on a new thread. An exception is a bug, and ends the process. */
  static CompletableFuture<Void> spawn(Runnable task) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              task.run();
              done.complete(null);
            });
    thread.setUncaughtExceptionHandler(
        (failed, failure) -> {
          failure.printStackTrace();
          Runtime.getRuntime().halt(1);
        });
    thread.start();
    return done;
  }
}
