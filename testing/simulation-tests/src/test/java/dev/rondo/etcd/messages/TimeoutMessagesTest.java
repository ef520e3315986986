package dev.rondo.etcd.messages;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that operations of several requests name themselves and their whole timeout. */
class TimeoutMessagesTest {
  private static final Duration TIMEOUT = ofSeconds(5);

  static Stream<Arguments> operations() {
    return Stream.of(
        row("put", etcd -> etcd.kv().put("a", "1")),
        row("put", etcd -> etcd.kv().put("a", "1", put -> put.ttl(ofMinutes(1)))),
        row("put", etcd -> etcd.kv().with(call -> call.batching(true)).put("a", "1")),
        row("delete", etcd -> etcd.kv().delete("a")),
        row("putAll", etcd -> etcd.kv().putAll(Map.of("a", "1", "b", "2"))),
        row(
            "transact",
            etcd ->
                etcd.kv()
                    .transact(
                        tx -> {
                          tx.put("a", tx.get("b") + " and " + tx.get("c"));
                          return true;
                        })),
        row("lease keep", etcd -> etcd.leases().keep(ofMinutes(1))),
        row("counter", etcd -> etcd.coordination().counter("n").add(1)),
        row("counter", etcd -> etcd.coordination().counter("n").get()),
        row("lock", etcd -> etcd.coordination().lock("l").acquire(TIMEOUT)),
        row("lock", etcd -> etcd.coordination().lock("l").tryAcquire()),
        row("election", etcd -> etcd.coordination().election("e").campaign("me", TIMEOUT)));
  }

  private static Arguments row(String name, Consumer<Etcd> operation) {
    return Arguments.of(name, operation);
  }

  /** The members freeze later and later, so that each request is the one that times out. */
  @ParameterizedTest(name = "{index}: {0}")
  @MethodSource("operations")
  void reportsTheOperationAndItsFullTimeoutWhicheverRequestTimesOut(
      String name, Consumer<Etcd> operation) {
    List<EtcdException> failures = new ArrayList<>();

    for (int millis = 0; millis <= 150; millis += 15) {
      failure(operation, ofMillis(millis)).ifPresent(failures::add);
    }

    assertThat(failures)
        .isNotEmpty()
        .allSatisfy(
            failure ->
                assertThat(failure.getMessage())
                    .startsWith(name + ": ")
                    .contains(" 5 s")
                    .doesNotContainPattern("\\b[0-4](\\.\\d+)? s\\b|\\d ms\\b|PT\\d"));
  }

  private static Optional<EtcdException> failure(Consumer<Etcd> operation, Duration untilFreeze) {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      cluster.members().forEach(member -> member.delayClients(ofMillis(20)));
      Etcd etcd =
          cluster
              .newProcess()
              .connect(Etcd.builder().exactlyOnce().calls(call -> call.timeout(TIMEOUT)));
      cluster.advance(ofSeconds(1));
      cluster
          .newProcess()
          .after(untilFreeze, () -> cluster.members().forEach(SimulatedMember::freeze));
      operation.accept(etcd);
      return Optional.empty();
    } catch (EtcdException e) {
      return Optional.of(e);
    }
  }
}
