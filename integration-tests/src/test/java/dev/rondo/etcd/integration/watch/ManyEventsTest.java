package dev.rondo.etcd.integration.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.jetcd.RondoJetcd;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.wire.WatchRequest;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that etcd need not split many small events into fragments, which takes it minutes. */
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
@FullRun.Scenarios
class ManyEventsTest {
  /** Their events take more than the 2 MiB at which etcd splits. */
  private static final int KEYS = 25_000;

  @Parameter SingleMember member;

  private final RequestCounter withFragments =
      RequestCounter.ofMessages(
          sent -> sent instanceof WatchRequest request && request.getCreateRequest().getFragment());

  @Test
  void aLongHistoryAndAHugeRevisionArriveWithoutFragments() {
    String prefix = member.newPrefix() + "k".repeat(80);
    Revision first = member.kv().put(prefix + 0, "").header().revision();
    member
        .kv()
        .putAll(
            IntStream.range(1, KEYS).boxed().collect(Collectors.toMap(i -> prefix + i, i -> "")));
    member.kv().delete(KeyRange.prefix(prefix));
    var heard = new RecordedEvents();
    var heardByJetcd = new AtomicInteger();

    try (Etcd etcd =
            Etcd.builder()
                .endpoints(member.cluster().endpoints())
                .grpc(GrpcTuning.builder().interceptor(withFragments).build())
                .build();
        Client jetcd = RondoJetcd.over(etcd)) {
      etcd.kv().watch(KeyRange.prefix(prefix), options -> options.startRevision(first), heard);
      jetcd
          .getWatchClient()
          .watch(
              ByteSequence.from(prefix, StandardCharsets.UTF_8),
              WatchOption.builder().isPrefix(true).withRevision(first.value()).build(),
              response -> heardByJetcd.addAndGet(response.getEvents().size()));
      heard.awaitChanges(2 * KEYS);
      await().until(() -> heardByJetcd.get() == 2 * KEYS);
    }

    assertThat(withFragments.count()).isZero();
  }
}
