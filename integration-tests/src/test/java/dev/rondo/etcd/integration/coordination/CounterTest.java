package dev.rondo.etcd.integration.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.coordination.Counter;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.wire.KVGrpc;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests counters while the cluster is healthy. */
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SharedCluster#ofThree")
class CounterTest {
  private static final int THREADS = 16;
  private static final int PROCESSES = 4;
  private static final int IDS = 1_000_000;

  @Parameter SharedCluster given;
  private final RequestCounter calls = RequestCounter.ofService(KVGrpc.SERVICE_NAME);
  @AutoClose private Etcd etcd;

  @BeforeEach
  void connect() {
    etcd =
        Etcd.builder()
            .endpoints(given.cluster().endpoints())
            .grpc(GrpcTuning.builder().interceptor(calls).build())
            .build();
    etcd.kv().delete("counter");
  }

  @Test
  void addsToASharedValueAndRejectsOverflow() {
    Counter counter = etcd.coordination().counter("counter");
    Counter other = etcd.coordination().counter("counter");

    assertThat(counter.get()).isZero();
    assertThat(counter.next()).isEqualTo(1);
    assertThat(other.add(5)).isEqualTo(6);
    assertThat(counter.add(-2)).isEqualTo(4);
    assertThat(other.get()).isEqualTo(4);
    assertThat(etcd.kv().get("counter").orElseThrow().value().utf8()).isEqualTo("4");
    assertThat(counter.add(Long.MAX_VALUE - 4)).isEqualTo(Long.MAX_VALUE);
    assertThatThrownBy(other::next).isInstanceOf(ArithmeticException.class);
    assertThat(other.addAsync(-1).join()).isEqualTo(Long.MAX_VALUE - 1);
  }

  @Test
  void failsWithADecodingExceptionOnANonNumericValue() {
    Counter counter = etcd.coordination().counter("counter");
    etcd.kv().put("counter", "many");

    assertThatThrownBy(counter::next).isInstanceOf(DecodingException.class);
    assertThatThrownBy(counter::get).isInstanceOf(DecodingException.class);
    etcd.kv().put("counter", "7");
    assertThat(counter.next()).isEqualTo(8);
  }

  @Test
  void aMillionIdsCostFewCalls() {
    List<Counter> counters =
        IntStream.range(0, PROCESSES)
            .mapToObj(i -> etcd.coordination().counter("counter"))
            .toList();
    Set<Long> ids = ConcurrentHashMap.newKeySet(IDS);
    calls.reset();
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);

    CompletableFuture.allOf(
            IntStream.range(0, THREADS)
                .mapToObj(
                    thread ->
                        CompletableFuture.runAsync(
                            () -> {
                              for (int i = 0; i < IDS / THREADS; i++) {
                                ids.add(counters.get(thread % PROCESSES).next(4_000));
                              }
                            },
                            threads))
                .toArray(CompletableFuture[]::new))
        .join();
    threads.shutdown();

    assertThat(ids).hasSize(IDS);
    System.out.println("[figure] " + given + ": a million ids cost " + calls.count() + " calls");
    assertThat(calls.count()).isLessThan(2_000);
  }
}
