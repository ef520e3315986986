package dev.rondo.etcd.kv.range;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class UnlistedKeysTest {
  /**
   * The characters in generated keys: the separator, the bytes just before and after it, a letter,
   * and the lowest byte.
   */
  private static final String ALPHABET = "/.0a\0";

  @Provide
  Arbitrary<Set<String>> keys() {
    return Arbitraries.strings().withChars(ALPHABET).ofMinLength(1).ofMaxLength(7).set();
  }

  @Provide
  Arbitrary<String> prefixes() {
    return Arbitraries.strings().withChars(ALPHABET).ofMaxLength(1);
  }

  /**
   * Imitates a listing of children that reads one key at a time, and splits the remaining range
   * whenever it can.
   */
  @Property
  void visitsEachChildOnceAndInKeyOrder(
      @ForAll("keys") Set<String> keys, @ForAll("prefixes") String prefix) {
    List<String> stored = List.copyOf(new TreeSet<>(keys));
    UnlistedKeys unlisted = new UnlistedKeys(Bytes.utf8(prefix));

    List<String> visited = new ArrayList<>();
    while (!unlisted.isEmpty()) {
      KeyRange range = unlisted.first();
      List<String> found = stored.stream().filter(key -> range.contains(Bytes.utf8(key))).toList();
      found.stream().limit(1).forEach(key -> visited.add(childName(key, prefix)));
      if (found.size() <= 1) {
        unlisted.advanceTo(null);
        continue;
      }
      unlisted.advanceTo(KeyRanges.after(range, Bytes.utf8(found.get(0))).orElseThrow());
      String name = childName(found.get(0), prefix);
      if (name.endsWith("/")) {
        unlisted.skipDescendants(Bytes.utf8(name), /* shouldSplit= */ true);
      }
    }

    assertThat(visited)
        .isEqualTo(
            stored.stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> childName(key, prefix))
                .distinct()
                .toList());
  }

  private static String childName(String key, String prefix) {
    return key.substring(prefix.length()).replaceFirst("/.*", "/");
  }
}
