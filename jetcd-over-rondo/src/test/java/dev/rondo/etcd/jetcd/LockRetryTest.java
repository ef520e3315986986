package dev.rondo.etcd.jetcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.KVGrpc;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Slow
class LockRetryTest {
  @RegisterExtension final ScriptedMember member = new ScriptedMember();

  @Test
  void backsOffAfterRepeatedUnknownOutcomes() {
    List<Long> arrivals = new CopyOnWriteArrayList<>();
    member.server.on(
        KVGrpc.getTxnMethod(),
        (txn, call) -> {
          arrivals.add(System.nanoTime());
          call.fail(arrivals.size() < 5 ? Status.UNAVAILABLE : Status.NOT_FOUND);
        });

    var lock = member.connect().getLockClient().lock(ScriptedMember.KEY, 7);
    await().until(lock::isDone);

    // A busy machine only makes it longer.
    assertThat(Duration.ofNanos(arrivals.get(4) - arrivals.get(3)))
        .isGreaterThan(Duration.ofMillis(500));
  }
}
