package dev.rondo.etcd.companion.engine;

import static dev.rondo.etcd.companion.engine.LoneMember.putOf;
import static dev.rondo.etcd.companion.engine.RatisCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.auth.Caller;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.CompactionRequest;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Large values: a log of few entries takes much space. */
@Slow
class LargeEntriesTest {
  private static final long MB = 1 << 20;

  @Test
  void onlyAPartitionedFollowerIsSentASnapshot() {
    try (var cluster = new RatisCluster(1_000, 1, 2, 3)) {
      var leader = cluster.leader();
      var away = cluster.follower();
      var loads = new AtomicInteger();
      var loadsOfOthers = new AtomicInteger();
      for (long id = 1; id <= 3; id++) {
        var counter = id == away.id() ? loads : loadsOfOthers;
        cluster.engine(id).store().onLoad(counter::incrementAndGet);
      }
      cluster.isolate(away.id());
      overwrite(leader, 45);

      cluster.heal(away.id());

      Awaitility.await()
          .untilAsserted(() -> assertThat(away.store().hash(0)).isEqualTo(leader.store().hash(0)));
      assertThat(loads).hasPositiveValue();
      assertThat(loadsOfOthers).hasValue(0);
    }
  }

  /** Puts that many values of 1 MB at one key, and compacts after every fifth. */
  private static void overwrite(Engine engine, int times) {
    var put = putOf("key", "").setValue(ByteString.copyFrom(new byte[(int) MB])).build();
    for (int i = 1; i <= times; i++) {
      long revision = await(engine.put(put, Caller.SERVER)).getHeader().getRevision();
      if (i % 5 == 0) {
        await(engine.compact(CompactionRequest.newBuilder().setRevision(revision).build()));
      }
    }
  }
}
