package dev.rondo.etcd.balancing;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time a scan whose concurrent requests run into faulty members. */
class LargeRangeFailoverTest {
  private static final List<Consumer<SimulatedMember>> FAULTS =
      List.of(SimulatedMember::freeze, SimulatedMember::isolate, SimulatedMember::kill);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aScanReturnsEachKeyOfItsRevisionOnceDespiteFaultsAndDeletes(long seed) {
    Random random = new Random(seed);
    TreeMap<Bytes, Bytes> keys = new TreeMap<>();
    while (keys.size() < 10_000) {
      byte[] key = new byte[1 + random.nextInt(12)];
      for (int i = 0; i < key.length; i++) {
        key[i] = (byte) (random.nextInt(4) - 2); // around the smallest and the largest byte
      }
      keys.put(Bytes.of(key), Bytes.EMPTY);
    }
    try (SimulatedCluster cluster = new SimulatedCluster(seed)) {
      KvClient kv = KvClient.over(cluster.connect()).namespace("tenant/");
      kv.putAll(List.copyOf(keys.entrySet()));
      List<Bytes> scanned = new ArrayList<>();

      for (KeyValue found : kv.scan(KeyRange.all())) {
        scanned.add(found.key());
        if (scanned.size() % 2_000 == 1) {
          cluster.members().forEach(SimulatedMember::heal);
          cluster.advance(ofSeconds(10));
          kv.delete(KeyRange.all());
          FAULTS.get(random.nextInt(3)).accept(cluster.members().get(random.nextInt(3)));
        }
      }

      assertThat(scanned.equals(List.copyOf(keys.keySet()))).as("whether all keys match").isTrue();
    }
  }
}
