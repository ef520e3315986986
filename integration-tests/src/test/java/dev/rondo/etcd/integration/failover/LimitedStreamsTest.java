package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.testing.fault.Fault.ISOLATED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;

/** Tests members that allow fewer streams on a connection than the client has calls in flight. */
@WithFaultRig
@Timeout(120)
@FullRun.Scenarios
class LimitedStreamsTest {
  private static final int LIMIT = 20;
  private static final int PUTS = 100;
  private static final Duration SLOWNESS = Duration.ofSeconds(1);

  @Parameter @AutoClose FaultRig rig;

  @Test
  void moreSlowWritesThanStreamsAllSucceed() {
    rig.requireAmong(EtcdBackend.processes());
    RecordedEvents watched = new RecordedEvents();
    rig.start(
        rig.members(ISOLATED)
            .electionTimeout(Duration.ofSeconds(3))
            .flag("--max-concurrent-streams=" + LIMIT));
    Etcd client = rig.connect();
    var lease = client.leases().keep(Duration.ofSeconds(5));
    client.kv().watch(KeyRange.all(), watched);

    EtcdMember leader = rig.leader();
    rig.events().clear();

    leader.isolate(); // it accepts writes, but has no quorum for them
    List<CompletableFuture<?>> puts =
        IntStream.range(0, PUTS)
            .<CompletableFuture<?>>mapToObj(i -> client.kv().async().put("key" + i, "value"))
            .toList();
    Sleep.of(SLOWNESS);
    leader.heal();
    puts.forEach(put -> put.handle((response, failure) -> null).join());

    assertThat(puts).noneMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(rig.events()).noneMatch(ConnectionEvent.Disconnected.class::isInstance);
    watched.awaitChanges(PUTS);
    assertThat(watched.ends).isEmpty();
    assertThat(lease.isAlive()).isTrue();
  }
}
