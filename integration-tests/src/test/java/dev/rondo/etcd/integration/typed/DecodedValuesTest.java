package dev.rondo.etcd.integration.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchIterator;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests values of an application's own type, in every call that returns values. */
@Timeout(120)
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class DecodedValuesTest {
  private static final Bytes HOME = Bytes.utf8("home");

  private record Point(int x, int y) {}

  /** A codec as an application would write it. */
  private static final Codec<Point> POINT =
      new Codec<>() {
        @Override
        public Bytes encode(Point point) {
          return Bytes.utf8(point.x + "," + point.y);
        }

        @Override
        public Point decode(Bytes bytes) {
          String[] parts = bytes.utf8().split(",", -1);
          if (parts.length != 2) {
            throw new IllegalArgumentException("a point must have two parts");
          }
          return new Point(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]));
        }
      };

  private final KvClient kv;

  DecodedValuesTest(SingleMember etcd) {
    this.kv = etcd.kv().namespace(etcd.newPrefix());
  }

  private static Point value(KeyValue kv) {
    return kv.value(POINT);
  }

  @Test
  void decodesValuesInGetPutIfAbsentAndTransactionResults() {
    kv.put(HOME, POINT.encode(new Point(1, 2)));

    assertThat(kv.get(HOME).map(DecodedValuesTest::value)).contains(new Point(1, 2));
    var lost = kv.putIfAbsent(HOME, POINT.encode(new Point(9, 9)));
    assertThat(lost.existing().map(DecodedValuesTest::value)).contains(new Point(1, 2));
    var swapped =
        kv.txn(
            Txn.when(Compare.value(HOME).isEqualTo(POINT.encode(new Point(1, 2))))
                .then(
                    Op.put(HOME, POINT.encode(new Point(3, 4)), put -> put.prevKv()),
                    Op.get(KeyRange.all())));
    assertThat(swapped.put(0).previous().map(DecodedValuesTest::value)).contains(new Point(1, 2));
    assertThat(swapped.get(1).kvs()).map(DecodedValuesTest::value).containsExactly(new Point(3, 4));
  }

  @Test
  void decodesValuesInWatchesAndCaches() {
    try (WatchIterator changes = kv.watchIterator(KeyRange.all(), options -> options.prevKv());
        KeyCache cache = kv.cache(KeyRange.all())) {
      kv.put(HOME, POINT.encode(new Point(1, 2)));
      var put = kv.put(HOME, POINT.encode(new Point(3, 4)));

      List<WatchEvent> events = new ArrayList<>();
      while (events.size() < 2) {
        events.addAll(changes.next().events());
      }
      var second = (WatchEvent.Put) events.get(1);
      assertThat(second.kv().value(POINT)).isEqualTo(new Point(3, 4));
      assertThat(second.prevKv().map(DecodedValuesTest::value)).contains(new Point(1, 2));
      assertThat(cache.awaitRevision(put.header().revision()).get(HOME))
          .map(DecodedValuesTest::value)
          .contains(new Point(3, 4));
    }
  }

  @Test
  void aValueThatCannotBeDecodedDoesNotAffectOthers() {
    kv.put("a", "1,1");
    var bad = kv.put("b", "nowhere");
    kv.put("c", "3,3");

    List<KeyValue> read = kv.get(KeyRange.all()).kvs();

    var failure = catchThrowableOfType(DecodingException.class, () -> value(read.get(1)));
    assertThat(failure).hasMessageContaining("\"b\"").hasMessageNotContaining("nowhere");
    assertThat(failure.key()).contains(Bytes.utf8("b"));
    assertThat(failure.modRevision()).isEqualTo(bad.header().revision());
    assertThat(value(read.get(2))).isEqualTo(new Point(3, 3));
    try (WatchIterator changes =
        kv.watchIterator(
            KeyRange.all(), options -> options.startRevision(bad.header().revision()))) {
      List<WatchEvent> events = new ArrayList<>();
      while (events.size() < 2) {
        events.addAll(changes.next().events());
      }
      var first = (WatchEvent.Put) events.get(0);
      assertThat(catchThrowableOfType(DecodingException.class, () -> value(first.kv())).key())
          .contains(Bytes.utf8("b"));
      assertThat(value(((WatchEvent.Put) events.get(1)).kv())).isEqualTo(new Point(3, 3));
    }
  }
}
