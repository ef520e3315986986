package dev.rondo.etcd.integration.futures;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.coordination.Counter;
import dev.rondo.etcd.lease.SelfHealingLease;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Ends the future of every asynchronous method, in every way: at once, and at each {@linkplain
 * HandOvers hand-over} of its result.
 */
class AbandonedFuturesTest {

  private enum Ending {
    CANCEL,
    COMPLETE,
    TIME_OUT;

    /** Returns false if the future had its result. */
    boolean end(CompletableFuture<?> future) {
      return switch (this) {
        case CANCEL -> future.cancel(true);
        case COMPLETE -> future.complete(null);
        case TIME_OUT -> future.completeExceptionally(new TimeoutException());
      };
    }
  }

  private record Held(
      List<LeaseId> leases, List<String> keys, List<String> calls, List<Path> files) {}

  private static EtcdCluster cluster;
  private static Etcd observer;
  @TempDir Path folder;

  @BeforeAll
  static void start() {
    cluster = startCluster();
    observer = Etcd.builder().endpoints(cluster.endpoints()).build();
  }

  static EtcdCluster startCluster() {
    return EtcdBackend.any().cluster().start();
  }

  @AfterAll
  static void stop() {
    observer.close();
    cluster.close();
  }

  @AfterEach
  void revokeLeases() {
    leases().forEach(AbandonedFuturesTest::revoke);
  }

  @Test
  void everyAsynchronousMethodHasATestCase() throws Exception {
    List<MethodCase> cases = MethodCase.all();

    assertThat(AsyncMethods.all())
        .hasSizeGreaterThan(100)
        .filteredOn(method -> cases.stream().noneMatch(each -> each.covers(method)))
        .isEmpty();
  }

  static List<Arguments> calls() throws Exception {
    List<Arguments> calls = new ArrayList<>();
    for (Method method : AsyncMethods.all()) {
      for (MethodCase each : MethodCase.all()) {
        if (each.covers(method)) {
          calls.add(Arguments.argumentSet(name(method) + each.variant(), method, each));
        }
      }
    }
    return calls;
  }

  private static String name(Method method) {
    return Stream.of(method.getParameterTypes())
        .map(Class::getSimpleName)
        .collect(
            joining(
                ", ", method.getDeclaringClass().getName() + "." + method.getName() + "(", ")"));
  }

  @ParameterizedTest
  @MethodSource("calls")
  @FullRun.Scenarios
  void anAbandonedFutureLeaksNoResources(Method method, MethodCase given) throws Exception {
    try (MethodCaller caller = new MethodCaller(cluster.member(0), folder)) {
      Supplier<?> receivers = given.receivers().apply(caller);
      Held before = soon().until(() -> held(caller), held -> held.calls().equals(caller.streams));

      for (Ending ending : Ending.values()) {
        boolean wasInTime = true;
        for (int moment = 0; wasInTime && moment <= given.handOvers(); moment++) {
          Object receiver = receivers.get();
          caller.handOvers.stopAll();
          CompletableFuture<?> future = caller.call(receiver, method);
          awaitHandOver(moment, caller.handOvers, future);

          wasInTime = ending.end(future);
          caller.handOvers.passAll();

          if (!wasInTime) {
            release(future.exceptionally(failure -> null).join(), receiver, before);
          }
          soon()
              .alias(ending + " at hand-over " + moment)
              .untilAsserted(() -> assertThat(held(caller)).isEqualTo(before));
        }
      }
    }
  }

  @Test
  void aBindThatTimesOutLeavesTheEarlierValueBound() {
    try (MethodCaller caller = new MethodCaller(cluster.member(0), folder);
        SelfHealingLease lease = caller.etcd.leases().selfHealing(MethodCaller.LONG)) {
      lease.bind("bound", "earlier");
      caller.handOvers.stopAll();
      CompletableFuture<?> binding = lease.bindAsync(Bytes.utf8("bound"), Bytes.utf8("later"));
      passHandOversUntil(() -> value("bound").equals("later"), caller.handOvers);

      assertThat(Ending.TIME_OUT.end(binding)).as("the bind was still waiting").isTrue();
      caller.handOvers.passAll();

      soon().until(() -> value("bound").equals("earlier"));
      assertThat(lease.keys()).hasSize(1);
    }
  }

  @Test
  void aCounterAdditionThatTimesOutBeforeItIsSentIsNotApplied() {
    try (MethodCaller caller = new MethodCaller(cluster.member(0), folder)) {
      Counter counter = caller.etcd.coordination().counter("sum");
      caller.handOvers.stopAll();
      CompletableFuture<Long> first = counter.addAsync(1);

      Ending.TIME_OUT.end(counter.addAsync(10));
      caller.handOvers.passAll();

      assertThat(first.join()).isEqualTo(1);
      assertThat(counter.add(100)).isEqualTo(101);
    }
  }

  private static String value(String key) {
    return observer.kv().get(key).orElseThrow().value().utf8();
  }

  private static ConditionFactory soon() {
    return await().pollInSameThread().pollInterval(Duration.ofMillis(1));
  }

  /** Lets all hand-overs before the one with this number pass; they count from 1. */
  private static void awaitHandOver(int number, HandOvers handOvers, CompletableFuture<?> future) {
    for (int next = 1; next <= number; next++) {
      soon().until(() -> handOvers.hasStopped() || future.isDone());
      if (next < number) {
        handOvers.passOne();
      }
    }
  }

  /**
   * Waits until a write has been applied, and keeps its response stopped. The write may be queued
   * behind a background request, such as the read that checks a newly bound key, so everything that
   * was stopped before the write was applied must pass.
   */
  private static void passHandOversUntil(BooleanSupplier isApplied, HandOvers handOvers) {
    soon()
        .until(
            () -> {
              boolean hadStopped = handOvers.hasStopped(); // must be read before isApplied
              if (isApplied.getAsBoolean()) {
                return true;
              }
              if (hadStopped) {
                handOvers.passOne();
              }
              return false;
            });
  }

  /** Does what a caller does with a result that it has got. */
  private void release(Object result, Object receiver, Held before) throws Exception {
    Object handle = result instanceof Optional<?> maybe ? maybe.orElse(null) : result;
    if (handle instanceof AutoCloseable open) {
      open.close();
    } else if (receiver instanceof SelfHealingLease lease) {
      lease.unbind(Bytes.utf8(MethodCaller.NAME));
    } else if (handle != null) {
      leasedKeys().filter(key -> !before.keys().contains(key)).forEach(observer.kv()::delete);
      leases().filter(id -> !before.leases().contains(id)).forEach(AbandonedFuturesTest::revoke);
    }
  }

  /** The client may be revoking the lease at the same time. */
  private static void revoke(LeaseId lease) {
    observer.leases().async().revoke(lease).exceptionally(failure -> null).join();
  }

  private Held held(MethodCaller caller) throws IOException {
    soon().until(caller.handOvers::isIdle);
    List<String> calls = caller.handOvers.openCalls();
    try (Stream<Path> files = Files.list(folder)) {
      return new Held(
          leases().toList(),
          leasedKeys().toList(),
          calls,
          files.filter(file -> file.toString().endsWith(".part")).toList());
    }
  }

  private static Stream<LeaseId> leases() {
    return observer.leases().list().stream().sorted(Comparator.comparing(LeaseId::value));
  }

  /** Returns the keys of queues, and the bound key. */
  private static Stream<String> leasedKeys() {
    return observer.kv().get(KeyRange.prefix(MethodCaller.NAME)).kvs().stream()
        .filter(kv -> !kv.lease().isNone())
        .map(kv -> kv.key().utf8());
  }
}
