package dev.rondo.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.KeyValue;
import dev.rondo.etcd.wire.RangeResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TypedViewTest {
  @Test
  void anAsynchronousWatchBeginsAtItsStartRevision() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      TypedKv<Long> view = KvClient.over(cluster.connect()).typed("stock/", Codec.int64());
      view.put("before", 1L);
      Revision start = view.put("first", 2L).header().revision();
      List<String> seen = new ArrayList<>();

      var unused = view.async().watch(start, change -> seen.add(change.key()));
      cluster.advance(Duration.ofSeconds(1));

      assertThat(seen).containsExactly("first");
    }
  }

  @Test
  void aBlockingReadDecodesOnTheCallingThread() {
    try (KvServer server = new KvServer()) {
      var found = RangeResponse.newBuilder().addKvs(KeyValue.getDefaultInstance());
      server.answer(KVGrpc.getRangeMethod(), found.build());
      Codec<Thread> codec = Codec.of(thread -> Bytes.EMPTY, bytes -> Thread.currentThread());

      assertThat(server.kv.typed("stock/", codec).get("a")).contains(Thread.currentThread());
    }
  }
}
