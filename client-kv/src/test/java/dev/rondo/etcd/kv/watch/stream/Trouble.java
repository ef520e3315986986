package dev.rondo.etcd.kv.watch.stream;

import static dev.rondo.etcd.kv.watch.stream.FakeWatchServer.A;
import static dev.rondo.etcd.kv.watch.stream.FakeWatchServer.B;
import static dev.rondo.etcd.kv.watch.stream.FakeWatchServer.C;
import static dev.rondo.etcd.kv.watch.stream.FakeWatchServer.failure;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * Generates the random steps that the property tests of watches and caches share: writes, stream
 * failures, members that go down and come back, and the passing of time.
 *
 * @param codes the error codes with which streams may fail; streams may also end normally
 */
public record Trouble(WatchFixture given, List<Code> codes) {
  public static final List<Endpoint> MEMBERS = List.of(A, B, C);

  /** The number of different kinds of step that {@link #happen} supports. */
  public static final int KINDS = 11;

  /**
   * Performs one step.
   *
   * @param kind the kind of step, from 0 to {@link #KINDS} - 1
   */
  public void happen(int kind, Random random) {
    FakeWatchServer server = given.server;
    ModelStore store = given.store;
    switch (kind) {
      case 0, 1, 2 -> store.put("k" + random.nextInt(6), "l" + random.nextInt(3));
      case 3 -> store.delete("k" + random.nextInt(6), "l" + random.nextInt(3));
      case 4 -> {
        var code = code(random);
        server
            .open()
            .forEach(
                fakeWatchStream ->
                    fakeWatchStream.end(random.nextBoolean() ? null : failure(code)));
      }
      case 5 -> server.down.add(MEMBERS.get(random.nextInt(3)));
      case 6 -> server.down.clear();
      case 7 -> server.open().forEach(FakeWatchServer.FakeWatchStream::progress);
      case 8 -> server.fragment = random.nextInt(3);
      case 9 -> given.advance(Duration.ofMillis(random.nextInt(100)));
      case 10 -> given.advance(Duration.ofSeconds(random.nextInt(100)));
      default ->
          throw new IllegalArgumentException("kind must be below " + KINDS + ", was " + kind);
    }
  }

  public Code code(Random random) {
    return codes.get(random.nextInt(codes.size()));
  }

  /**
   * Decides randomly whether the server sends its pending changes, and whether the client runs its
   * pending tasks.
   */
  public void goOn(Random random) {
    if (random.nextInt(3) > 0) {
      given.server.pump();
    }
    if (random.nextBoolean()) {
      given.time.runDue();
    } else if (random.nextBoolean()) {
      given.run();
    }
  }
}
