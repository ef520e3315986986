package dev.rondo.etcd.kv.cache.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.range.RangeReader;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/**
 * Tests cache snapshots by applying the same operations to a {@link TreeMap} and comparing the
 * results.
 */
class TreeSnapshotTest {
  private static Bytes key(int number) {
    return Bytes.utf8("key%05d".formatted(number));
  }

  private static KeyValue kv(int number, long revision) {
    return new KeyValue(
        key(number), Bytes.utf8("value"), Revision.of(1), Revision.of(revision), 1, LeaseId.NONE);
  }

  private static TreeSnapshot snapshot(NavigableMap<Bytes, KeyValue> tree) {
    return new TreeSnapshot(TreePMap.fromSortedMap(tree), bytes(tree), Revision.of(1));
  }

  private static long bytes(Map<Bytes, KeyValue> tree) {
    return tree.values().stream().mapToLong(RangeReader::size).sum();
  }

  private static NavigableMap<Bytes, KeyValue> map(int... numbers) {
    var tree = new TreeMap<Bytes, KeyValue>();
    IntStream.of(numbers).forEach(number -> tree.put(key(number), kv(number, 2)));
    return snapshot(tree).map();
  }

  private static List<Map.Entry<Bytes, KeyValue>> list(Map<Bytes, KeyValue> map) {
    return new ArrayList<>(map.entrySet());
  }

  @Property(tries = 10)
  void matchesATreeMapAfterRandomChanges(
      @ForAll long seed, @ForAll @IntRange(min = 0, max = 3_000) int size) {
    var random = new Random(seed);
    var tree = new TreeMap<Bytes, KeyValue>();
    IntStream.range(0, size).forEach(i -> tree.put(key(2 * i), kv(2 * i, 1)));
    TreeSnapshot snapshot = snapshot(tree);

    for (int round = 2; round < 30; round++) {
      Revision revision = Revision.of(round);
      var before = new TreeMap<>(tree);
      TreeSnapshot old = snapshot;
      var events = new ArrayList<WatchEvent>();
      int first = random.nextInt(2 * size + 10);
      boolean isMassacre = random.nextInt(5) == 0;
      for (int i = random.nextInt(isMassacre ? 2_000 : 20); i >= 0; i--) {
        int number = isMassacre ? first + i : random.nextInt(2 * size + 10);
        if (isMassacre || random.nextInt(3) == 0) {
          tree.remove(key(number));
          events.add(new WatchEvent.Delete(key(number), revision, Optional.empty()));
        } else {
          tree.put(key(number), kv(number, round));
          events.add(new WatchEvent.Put(kv(number, round), Optional.empty()));
        }
      }
      snapshot = old.with(events, new ArrayList<>());

      assertThat(list(snapshot.map())).isEqualTo(list(tree));
      assertThat(new ArrayList<>(snapshot.map().values())).isEqualTo(List.copyOf(tree.values()));
      assertThat(snapshot.map()).hasSize(tree.size());
      assertThat(snapshot.bytes()).isEqualTo(bytes(tree));
      assertThat(list(old.map())).as("the one before").isEqualTo(list(before));
      assertThat(snapshot.since(old)).isEqualTo(difference(before, tree, revision));
    }
  }

  private static List<CacheChange> difference(
      NavigableMap<Bytes, KeyValue> before, NavigableMap<Bytes, KeyValue> after, Revision at) {
    var all = new TreeMap<>(before);
    all.putAll(after);
    var changes = new ArrayList<CacheChange>();
    for (Bytes key : all.keySet()) {
      KeyValue old = before.get(key);
      KeyValue now = after.get(key);
      if (now == null) {
        changes.add(new CacheChange.Delete(old, at));
      } else if (!now.equals(old)) {
        changes.add(new CacheChange.Put(now, Optional.ofNullable(old)));
      }
    }
    return changes;
  }

  @Property(tries = 50)
  void lookupsAndViewsMatchATreeMap(
      @ForAll long seed, @ForAll @IntRange(min = 0, max = 1_200) int size) {
    var random = new Random(seed);
    NavigableMap<Bytes, KeyValue> tree = new TreeMap<>();
    IntStream.range(0, size).forEach(i -> tree.put(key(2 * i), kv(2 * i, 1)));
    NavigableMap<Bytes, KeyValue> map = snapshot(tree).map();
    NavigableMap<Bytes, KeyValue> part = tree;

    for (int depth = 0; depth < 5; depth++) {
      assertThat(list(map)).isEqualTo(list(part));
      assertThat(map.keySet()).containsExactlyElementsOf(part.keySet());
      assertThat(map.descendingKeySet()).containsExactlyElementsOf(part.descendingKeySet());
      assertThat(map.size()).isEqualTo(part.size());
      assertThat(map.firstEntry()).isEqualTo(part.firstEntry());
      assertThat(map.lastEntry()).isEqualTo(part.lastEntry());
      assertThat(map).isEqualTo(part);
      for (int i = 0; i < 20; i++) {
        requireSame(map, part, key(random.nextInt(2 * size + 2)));
      }
      switch (random.nextInt(4)) {
        case 0 -> {
          map = map.descendingMap();
          part = part.descendingMap();
        }
        case 1 -> {
          Bytes to = within(part, random);
          boolean isIncluded = random.nextBoolean();
          map = map.headMap(to, isIncluded);
          part = part.headMap(to, isIncluded);
        }
        case 2 -> {
          Bytes from = within(part, random);
          boolean isIncluded = random.nextBoolean();
          map = map.tailMap(from, isIncluded);
          part = part.tailMap(from, isIncluded);
        }
        default -> {
          Bytes from = within(part, random);
          Bytes to = within(part, random);
          boolean isInOrder =
              part.comparator() == null ? from.compareTo(to) <= 0 : from.compareTo(to) >= 0;
          boolean isFrom = random.nextBoolean();
          boolean isTo = random.nextBoolean();
          map = map.subMap(isInOrder ? from : to, isFrom, isInOrder ? to : from, isTo);
          part = part.subMap(isInOrder ? from : to, isFrom, isInOrder ? to : from, isTo);
        }
      }
      if (part.isEmpty()) {
        assertThat(map).isEmpty();
        return; // an empty view has no key that could serve as the bound of a narrower view
      }
    }
  }

  private static Bytes within(NavigableMap<Bytes, KeyValue> part, Random random) {
    return part.isEmpty()
        ? key(0)
        : part.keySet().stream().skip(random.nextInt(part.size())).findFirst().orElseThrow();
  }

  private static void requireSame(
      NavigableMap<Bytes, KeyValue> map, NavigableMap<Bytes, KeyValue> tree, Bytes key) {
    assertThat(map.get(key)).isEqualTo(tree.get(key));
    assertThat(map.containsKey(key)).isEqualTo(tree.containsKey(key));
    assertThat(map.floorEntry(key)).isEqualTo(tree.floorEntry(key));
    assertThat(map.floorKey(key)).isEqualTo(tree.floorKey(key));
    assertThat(map.lowerEntry(key)).isEqualTo(tree.lowerEntry(key));
    assertThat(map.lowerKey(key)).isEqualTo(tree.lowerKey(key));
    assertThat(map.ceilingEntry(key)).isEqualTo(tree.ceilingEntry(key));
    assertThat(map.ceilingKey(key)).isEqualTo(tree.ceilingKey(key));
    assertThat(map.higherEntry(key)).isEqualTo(tree.higherEntry(key));
    assertThat(map.higherKey(key)).isEqualTo(tree.higherKey(key));
  }

  @Test
  void theKeySetSupportsNavigation() {
    var keys = map(1, 3, 5, 7).navigableKeySet();

    assertThat(keys.subSet(key(2), key(7))).containsExactly(key(3), key(5));
    assertThat(keys.headSet(key(3))).containsExactly(key(1));
    assertThat(keys.tailSet(key(5))).containsExactly(key(5), key(7));
    assertThat(keys.descendingSet().first()).isEqualTo(key(7));
    assertThat(keys.descendingIterator().next()).isEqualTo(key(7));
    assertThat(keys.lower(key(3))).isEqualTo(key(1));
    assertThat(keys.higher(key(7))).isNull();
    assertThat(keys.floor(key(4))).isEqualTo(key(3));
    assertThat(keys.ceiling(key(4))).isEqualTo(key(5));
    assertThat(keys.last()).isEqualTo(key(7));
    assertThat(keys.contains(key(3))).isTrue();
  }

  @Test
  void aSubMapClampsOutOfRangeBounds() {
    var part = map(1, 3, 5, 7).subMap(key(3), key(7));

    assertThat(part.headMap(key(9))).isEqualTo(part);
    assertThat(part.tailMap(key(0))).isEqualTo(part);
    assertThat(part.headMap(key(1))).isEmpty();
  }

  @Test
  void throwsForMissingElementsAndReversedBounds() {
    var empty = map();

    assertThatThrownBy(empty::firstKey).isInstanceOf(NoSuchElementException.class);
    assertThatThrownBy(empty::lastKey).isInstanceOf(NoSuchElementException.class);
    assertThatThrownBy(() -> empty.keySet().iterator().next())
        .isInstanceOf(NoSuchElementException.class);
    assertThatThrownBy(() -> map(1, 2).subMap(key(2), key(1)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(empty.firstEntry()).isNull();
  }

  @Test
  void refusesToBeChanged() {
    var map = map(1, 2, 3);
    var unmodifiable = UnsupportedOperationException.class;

    assertThatThrownBy(() -> map.put(key(4), kv(4, 4))).isInstanceOf(unmodifiable);
    assertThatThrownBy(() -> map.remove(key(9))).isInstanceOf(unmodifiable);
    assertThatThrownBy(map::clear).isInstanceOf(unmodifiable);
    assertThatThrownBy(map::pollFirstEntry).isInstanceOf(unmodifiable);
    assertThatThrownBy(map::pollLastEntry).isInstanceOf(unmodifiable);
    assertThatThrownBy(() -> map.firstEntry().setValue(kv(1, 9))).isInstanceOf(unmodifiable);
    assertThatThrownBy(() -> map.values().remove(kv(1, 2))).isInstanceOf(unmodifiable);
    assertThatThrownBy(() -> map.keySet().remove(key(1))).isInstanceOf(unmodifiable);
    assertThatThrownBy(() -> map.navigableKeySet().pollFirst()).isInstanceOf(unmodifiable);
    assertThatThrownBy(() -> map.navigableKeySet().clear()).isInstanceOf(unmodifiable);
    assertThatThrownBy(() -> map.entrySet().iterator().remove()).isInstanceOf(unmodifiable);
    assertThat(map).hasSize(3);
  }
}
