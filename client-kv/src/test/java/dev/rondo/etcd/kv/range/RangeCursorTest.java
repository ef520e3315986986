package dev.rondo.etcd.kv.range;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.range.RangeCursor.Response;
import dev.rondo.etcd.kv.range.RangeCursor.Round;
import dev.rondo.etcd.testing.Slow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Reads sorted lists of keys with a cursor, and counts the work that this would cause in etcd. */
@Slow
class RangeCursorTest {
  private static final PageSize SIZE = PageSize.first(PageSize.MAX_LOADED_KEYS);
  private static final PageSize FULL_SIZE =
      new PageSize(SIZE.maxKeys(), 3, SIZE.maxKeys(), SIZE.ceiling(), SIZE.shortest());

  private List<Bytes> keys = List.of();
  private int rounds;
  private int requests;
  private long counted;

  static Stream<Named<IntFunction<Bytes>>> shapes() {
    Random random = new Random(1);
    return Stream.of(
        text("counters", i -> "orders/" + i),
        text("padded counters", i -> "orders/" + (1_000_000_000_000L + i)),
        text("UUIDs", i -> "sessions/" + uuid(i)),
        text("large tenants", i -> "tenants/" + uuid(i / 3_000) + "/items/" + i % 3_000),
        text("small tenants", i -> "tenants/" + uuid(i / 70) + "/items/" + i % 70),
        text("a long common prefix", i -> "x".repeat(60) + i),
        text(
            "Kubernetes objects",
            i ->
                "/registry/%s/team-%d/web-%s"
                    .formatted(
                        List.of("events", "events", "events", "pods", "secrets").get(i % 5),
                        (int) Math.exp(random.nextDouble() * 7),
                        Integer.toString(random.nextInt(1 << 30), 36))),
        Named.of("binary counters", i -> Bytes.of(ByteBuffer.allocate(8).putLong(0, i))),
        Named.of(
            "random bytes", i -> Bytes.of(ByteBuffer.allocate(8).putLong(0, random.nextLong()))),
        Named.of("only the bytes 0 and 255", i -> extremeBytes(i + 2)));
  }

  private static Named<IntFunction<Bytes>> text(String name, IntFunction<String> key) {
    return Named.of(name, i -> Bytes.utf8(key.apply(i)));
  }

  private static UUID uuid(int seed) {
    return UUID.nameUUIDFromBytes(ByteBuffer.allocate(4).putInt(seed).array());
  }

  /** Returns the binary digits of a number after its leading one. Many are prefixes of others. */
  private static Bytes extremeBytes(int number) {
    String digits = Integer.toBinaryString(number).substring(1);
    byte[] key = new byte[digits.length()];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) (digits.charAt(i) == '0' ? 0 : 0xff);
    }
    return Bytes.of(key);
  }

  /** Without sections, etcd would count each key 250 times. */
  @ParameterizedTest
  @MethodSource("shapes")
  void returnsEachKeyOnceWithBoundedWorkPerKey(IntFunction<Bytes> shape) {
    keys = IntStream.range(0, 200_000).mapToObj(shape).distinct().sorted().toList();

    assertThat(readAll().equals(keys)).as("whether the pages contain exactly the keys").isTrue();

    int fullPages = keys.size() / SIZE.maxKeys();
    assertThat(requests).isLessThan(2 * fullPages);
    assertThat(rounds).isLessThan(fullPages * 2 / 3);
    assertThat(counted).isLessThan(25L * keys.size());
  }

  private List<Bytes> readAll() {
    List<Bytes> read = new ArrayList<>();
    RangeCursor cursor = RangeCursor.start(KeyRange.all(), Revision.of(1), SIZE.maxKeys());
    while (!cursor.isAtEnd()) {
      if (cursor.first() instanceof Response page) {
        page.kvs().forEach(kv -> read.add(kv.key()));
        cursor = cursor.after(page);
        assertThat(cursor.remaining()).hasValue(keys.size() - read.size());
      } else {
        Round round = cursor.nextRound(Long.MAX_VALUE);
        Map<UnreadRange, Response> responses = new HashMap<>();
        for (UnreadRange range : round.ranges()) {
          responses.put(range, answer(range.keys(), cursor.size().keys()));
        }
        rounds++;
        cursor = round.cursor().after(responses);
      }
    }
    return read;
  }

  private Response answer(KeyRange range, int limit) {
    List<Bytes> all =
        keys.subList(index(range.start()), range.isOpenEnded() ? keys.size() : index(range.end()));
    requests++;
    counted += all.size();
    Revision one = Revision.of(1);
    List<KeyValue> page =
        all.stream()
            .limit(limit)
            .map(key -> new KeyValue(key, Bytes.EMPTY, one, one, 1, LeaseId.NONE))
            .toList();
    return new Response(ResponseHeader.NONE, page, all.size() > limit, all.size(), 0, FULL_SIZE);
  }

  private int index(Bytes key) {
    int found = Collections.binarySearch(keys, key);
    return found < 0 ? -found - 1 : found;
  }
}
