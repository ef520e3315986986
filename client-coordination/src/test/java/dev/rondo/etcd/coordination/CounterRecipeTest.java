package dev.rondo.etcd.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time that a counter counts each addition once. */
class CounterRecipeTest extends TwoProcesses {
  @Test
  void exactlyOnceAdditionsOfTwoProcessesCountOnceThoughTheLeaderIsKilledBetweenThem() {
    List<CompletableFuture<Long>> sums = new ArrayList<>();
    for (CoordinationClient client : List.of(first, second)) {
      Counter counter = client.with(call -> call.exactlyOnce(true)).counter("a");
      Stream.generate(() -> counter.addAsync(1)).limit(20).forEach(sums::add);
    }

    cluster.runUntil("one is counted", () -> sums.stream().anyMatch(CompletableFuture::isDone));
    cluster.leader().kill();

    assertThat(sums.stream().map(cluster::await))
        .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(1, 40).boxed().toList());
    assertThat(first.counter("a").get()).isEqualTo(40);
  }

  @Test
  void processesThatReserveBlocksGetNoDuplicateNumbers() {
    Counter one = first.counter("a");
    Counter other = second.counter("a");

    List<Long> numbers =
        Stream.generate(() -> List.of(one.next(4), other.next(4)))
            .limit(10)
            .flatMap(List::stream)
            .toList();

    assertThat(numbers).doesNotHaveDuplicates();
  }

  /** To a process that starts from a memory image, the time in the image is a pause. */
  @Test
  void aPausedProcessDiscardsItsReservedIds() {
    Counter counter = first.counter("a");
    assertThat(counter.next(1_000)).isEqualTo(1);

    process.pause();
    cluster.advance(Duration.ofSeconds(4));
    process.resume();

    assertThat(counter.next(1_000)).isEqualTo(1_001);
  }

  @Test
  void aProcessThatRarelyNeedsAnIdWastesFewAndReturnsToFullBlocksWhenBusy() {
    Counter counter = first.counter("a");
    for (int i = 0; i < 10; i++) {
      counter.next(100);
      cluster.advance(Duration.ofMinutes(1));
    }
    assertThat(counter.get()).isEqualTo(109);

    for (int i = 0; i < 1 + 2 + 4 + 8 + 16 + 32 + 64; i++) {
      counter.next(100);
    }

    assertThat(counter.next(100) + 99).isEqualTo(counter.get());
  }

  @Test
  void aProcessThatKeepsUsingItsBlockKeepsIt() {
    Counter counter = first.counter("a");

    for (long id = 1; id <= 10; id++) {
      assertThat(counter.next(1_000)).isEqualTo(id);
      cluster.advance(Duration.ofSeconds(2));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"250\n", "\uFEFF 250 \r\n"})
  void continuesFromAnExternallyWrittenNumberWithWhitespace(String text) {
    Counter counter = first.counter("a");
    counter.next();

    kv.put("a", text);

    assertThat(counter.get()).isEqualTo(250);
    assertThat(counter.next()).isEqualTo(251);
    assertThat(kv.get("a").orElseThrow().value().utf8()).isEqualTo("251");
  }
}
