package dev.rondo.etcd.kv.cache.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.DamageReports;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class CacheContentsTest {
  private final CacheContents held = new CacheContents(null, new DamageReports());

  private static KeyValue kv(String key, long revision) {
    Revision at = Revision.of(revision);
    return new KeyValue(Bytes.utf8(key), Bytes.EMPTY, at, at, 1, LeaseId.NONE);
  }

  private static List<WatchEvent> put(String key, long revision) {
    return List.of(new WatchEvent.Put(kv(key, revision), Optional.empty()));
  }

  private TreeSnapshot load(long revision) {
    KeyValue kv = kv("a", 1);
    var loaded =
        new TreeSnapshot(TreePMap.singleton(kv.key(), kv), kv.key().size(), Revision.of(revision));
    assertThat(held.load(loaded, 0)).isTrue();
    return loaded;
  }

  @Test
  void ignoresChangesOlderThanItsRevision() {
    load(2);
    held.advance(Revision.of(10));

    held.apply(put("b", 5));

    assertThat(held.revision()).isEqualTo(Revision.of(10));
    assertThat(held.latest().map()).hasSize(1);
  }

  @Test
  void ignoresProgressAndLoadsOlderThanItsRevision() {
    load(5);

    held.advance(Revision.of(3));

    assertThat(held.load(new TreeSnapshot(TreePMap.empty(), 0, Revision.of(4)), 0)).isFalse();
    assertThat(held.revision()).isEqualTo(Revision.of(5));
    assertThat(held.latest().map()).hasSize(1);
  }

  @Test
  void advancesTheRevisionOnlyIfTheVerifiedSnapshotIsStillCurrent() {
    TreeSnapshot before = load(2);
    held.apply(put("b", 3));

    held.advance(before, Revision.of(9));
    assertThat(held.revision()).isEqualTo(Revision.of(3));
    held.advance(held.latest(), Revision.of(9));
    assertThat(held.revision()).isEqualTo(Revision.of(9));
  }

  @Test
  void ignoresUpdatesAfterClose() {
    load(2);

    held.close();
    held.apply(put("b", 3));
    held.advance(Revision.of(9));

    assertThat(held.load(new TreeSnapshot(TreePMap.empty(), 0, Revision.of(4)), 0)).isFalse();
    assertThat(held.latest()).isNull();
  }
}
