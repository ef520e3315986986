package dev.rondo.etcd.integration.futures;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.coordination.Campaign;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.lease.LeaseHandle;
import dev.rondo.etcd.simulation.RecordingObserver;
import dev.rondo.etcd.simulation.RecordingObserver.RecordedObservation;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Calls every asynchronous method of Rondo's clients with an observer. */
class ObservedMethodsTest {
  /** Their futures wait for work that goes on in the background. */
  private static final Set<Class<?>> NO_CALLS =
      Set.of(KeyCache.class, LeaseHandle.class, Campaign.class);

  private static EtcdCluster cluster;

  @BeforeAll
  static void start() {
    cluster = AbandonedFuturesTest.startCluster();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  static Stream<Arguments> calls() throws Exception {
    return AbandonedFuturesTest.calls().stream()
        .filter(call -> isACallThatEnds((MethodCase) call.get()[1]));
  }

  private static boolean isACallThatEnds(MethodCase given) {
    return given.type().getName().startsWith("dev.rondo.")
        && !NO_CALLS.contains(given.type())
        && !given.names().equals("withLockAsync") // several calls; see LockedWorkTest
        && given.handOvers() == Integer.MAX_VALUE;
  }

  @ParameterizedTest
  @MethodSource("calls")
  void isObservedAsOneCallThatEndsBeforeCallbacksRunInTheCallersContext(
      Method method, MethodCase given, @TempDir Path folder) throws Exception {
    try (MethodCaller caller = new MethodCaller(cluster.member(0), folder)) {
      Object receiver = given.receivers().apply(caller).get();
      RecordingObserver observer = new RecordingObserver();
      caller.etcd.connection().addObserver(observer);

      caller.handOvers.stopAll();
      CompletableFuture<?> checked =
          caller
              .call(receiver, method)
              .handle(
                  (result, failure) -> {
                    assertThat(observer.context()).isPresent();
                    assertThat(observer.context().orElseThrow().end().failure())
                        .isEqualTo(Optional.ofNullable(failure));
                    return result;
                  });
      caller.handOvers.passAll();
      checked.get(30, TimeUnit.SECONDS);

      assertThat(observer.foreground())
          .extracting(RecordedObservation::thread)
          .containsExactly(Thread.currentThread());
      caller.etcd.kv().delete(KeyRange.prefix(MethodCaller.NAME)); // frees the lock
    }
  }
}
