package dev.rondo.etcd.balancer.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a process whose heap is completely full while it tries to connect. */
@Slow
@Timeout(120)
@FullRun.Heavy
class FullHeapTest {
  @AutoClose private final ScriptedServer server = ScriptedServer.start();
  @TempDir private Path folder;

  /** What happens to connections while the heap is full. */
  enum Outage {
    REFUSED,
    CUT_AGAIN_AND_AGAIN
  }

  @ParameterizedTest
  @EnumSource
  void reconnectsWithoutACallOnceMemoryIsAvailableAgain(Outage outage) throws IOException {
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
    List<String> arguments = new ArrayList<>(List.of("-Xmx24m", "-XX:+UseSerialGC"));
    // Use a host name instead of an IP address, because a host lookup involves another thread.
    arguments.addAll(
        JavaProgram.arguments(Starved.class, List.of("http://localhost:" + server.port())));
    Path log = folder.resolve("log");
    Process program = JavaProgram.prepare(arguments).redirectError(log.toFile()).start();
    try (BufferedReader output = program.inputReader()) {
      assertThat(output.readLine()).isEqualTo("connected");

      if (outage == Outage.REFUSED) {
        server.proxy().refuse();
      }
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> {
                server.proxy().cut();
                return output.ready() || !program.isAlive();
              });
      server.proxy().heal();
      program.getOutputStream().close();

      assertThat(output.lines().toList())
          .as(Files.readString(log))
          .containsExactly("there is memory again", "it works again");
    } finally {
      program.destroyForcibly();
    }
  }

  /**
   * The child process. It keeps its heap full for a while, then frees the memory, waits until its
   * standard input is closed, and waits for the client to reconnect.
   */
  static final class Starved {
    private static final long FULL_NANOS = Duration.ofSeconds(2).toNanos();
    private static @Nullable Object ballast;

    private Starved() {}

    @SuppressWarnings("SystemOut")
    public static void main(String[] arguments) throws Exception {
      try (Connection connection = Connection.builder().endpoints(arguments[0]).build()) {
        get(connection);
        System.out.println("connected");
        // Let the outage begin before the heap is full, so that the classes it needs are
        // initialized. The JVM never retries a class initialization that has failed.
        Thread.sleep(2_000);

        long start = System.nanoTime();
        while (System.nanoTime() - start < FULL_NANOS) {
          fillHeap();
          Thread.sleep(500);
        }
        ballast = null;
        System.out.println("there is memory again");

        System.in.readAllBytes();
        await().dontCatchUncaughtExceptions().until(() -> isConnected(connection));
        get(connection);
        System.out.println("it works again");
      }
    }

    private static boolean isConnected(Connection connection) {
      return connection.endpoints().stream()
          .anyMatch(status -> status.state() == EndpointStatus.State.CONNECTED);
    }

    private static void get(Connection connection) {
      Blocking.await(
          Calls.over(connection).call(Rpcs.Kv.GET, RangeRequest.getDefaultInstance(), r -> r));
    }

    private static void fillHeap() {
      for (int size = 1 << 18; size > 0; size /= 4) {
        try {
          while (true) {
            var block = new @Nullable Object[size];
            block[0] = ballast;
            ballast = block;
          }
        } catch (OutOfMemoryError e) {
          // continue with smaller blocks
        }
      }
    }
  }
}
