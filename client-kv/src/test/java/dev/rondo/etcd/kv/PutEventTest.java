package dev.rondo.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests reading and decoding the value of a put event from a watch or a cache. */
class PutEventTest {
  private static KeyValue apples(String value) {
    return new KeyValue(
        Bytes.utf8("apples"), Bytes.utf8(value), Revision.of(2), Revision.of(7), 3, LeaseId.NONE);
  }

  @Test
  void anEventHasTheNewValue() {
    var watched = new WatchEvent.Put(apples("12"), Optional.of(apples("11")));
    var cached = new CacheChange.Put(apples("12"), Optional.of(apples("11")));

    assertThat(watched.value()).isEqualTo(cached.value()).isEqualTo(Bytes.utf8("12"));
    assertThat(watched.value(Codec.int64())).isEqualTo(cached.value(Codec.int64())).isEqualTo(12);
  }

  @Test
  void aValueThatCannotBeDecodedIsReportedWithItsKey() {
    var watched = new WatchEvent.Put(apples("many"), Optional.empty());
    var cached = new CacheChange.Put(apples("many"), Optional.empty());

    assertThatThrownBy(() -> watched.value(Codec.int64()))
        .isInstanceOf(DecodingException.class)
        .hasMessageContaining("apples");
    assertThatThrownBy(() -> cached.value(Codec.int64()))
        .isInstanceOf(DecodingException.class)
        .hasMessageContaining("apples");
  }
}
