package dev.rondo.etcd.kv.range;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import java.util.Arrays;
import java.util.List;

/**
 * A part of a large range that has yet to be read, with an estimate of how dense its keys are.
 *
 * <p>etcd counts all keys up to the end of a request's range, whatever the limit. A range with many
 * keys is therefore read in <em>sections</em> of a few pages each. A section consists of the keys
 * that share their first {@code depth} bits with its start, like a subtree of a binary trie. The
 * depth is a guess, which the key counts in etcd's responses correct. A bad guess only costs time,
 * because the sections always cover the whole range.
 *
 * @param depth the length in bits of the common prefix of a section; 0 if this part is neither a
 *     new section nor wide
 * @param isWide whether this part has so many keys that it must be read in sections
 */
record UnreadRange(KeyRange keys, int depth, boolean isWide) implements RangeCursor.Part {
  /** The most bits by which the next section widens after a section that had at least one key. */
  private static final int MAX_WIDENING = 3;

  /** Returns a part that is requested as a whole. */
  static UnreadRange whole(KeyRange keys) {
    return new UnreadRange(keys, 0, false);
  }

  /** Returns the first section of this part, followed by the rest if there is any. */
  List<UnreadRange> split() {
    if (!isWide) {
      return List.of(this);
    }
    Bytes cut = endOfSection();
    if (cut.isEmpty() || !keys.contains(cut)) {
      return List.of(whole(keys));
    }
    return List.of(
        new UnreadRange(KeyRange.interval(keys.start(), cut), depth, false),
        new UnreadRange(new KeyRange(cut, keys.end()), depth, true));
  }

  /** Returns the smallest key after the first section; empty if there is none. */
  private Bytes endOfSection() {
    int last = (depth - 1) / Byte.SIZE;
    byte[] prefix = Arrays.copyOf(keys.start().toByteArray(), last + 1);
    prefix[last] |= (byte) (0x7f >> ((depth - 1) % Byte.SIZE));
    KeyRange section = KeyRange.prefix(Bytes.of(prefix));
    return section.isOpenEnded() ? Bytes.EMPTY : section.end();
  }

  /**
   * Returns what is left of this part after {@code page}, which must not be its last page.
   *
   * @param sectionKeys the target for the number of keys in a section
   */
  UnreadRange after(List<KeyValue> page, boolean isWide, double sectionKeys) {
    Bytes last = page.get(page.size() - 1).key();
    var rest = new KeyRange(KeyRanges.successor(last), keys.end());
    int depthOfPage = commonBits(keys.start(), last) + 1;
    return isWide ? wide(rest, depthOfPage - log2(sectionKeys / page.size())) : whole(rest);
  }

  /** Returns this part with a better depth, now that the section before it has been counted. */
  UnreadRange following(UnreadRange section, long count, double sectionKeys) {
    if (!isWide || section.depth == 0) {
      return this;
    }
    if (count == 0) { // halve the depth's distance to the top, to cross any gap in a few steps
      return wide(keys, Math.min(section.depth - MAX_WIDENING, (section.depth + top(keys)) / 2));
    }
    return wide(keys, section.depth + Math.max(-MAX_WIDENING, log2(count / sectionKeys)));
  }

  /** Returns what is left of this part without the keys in {@code hole}. */
  List<UnreadRange> minus(KeyRange hole) {
    return KeyRanges.minus(keys, hole).stream()
        .map(left -> isWide ? wide(left, depth) : whole(left))
        .toList();
  }

  private static UnreadRange wide(KeyRange keys, int depth) {
    return new UnreadRange(keys, Math.max(depth, top(keys) + 1), true);
  }

  /** Returns the greatest depth at which a single section covers all of {@code keys}. */
  private static int top(KeyRange keys) {
    return keys.isOpenEnded() ? 0 : commonBits(keys.start(), keys.end());
  }

  private static int commonBits(Bytes one, Bytes other) {
    int size = Math.min(one.size(), other.size());
    for (int i = 0; i < size; i++) {
      int difference = (one.at(i) ^ other.at(i)) & 0xff;
      if (difference != 0) {
        return i * Byte.SIZE + Integer.numberOfLeadingZeros(difference << 24);
      }
    }
    return size * Byte.SIZE;
  }

  /** Returns the binary logarithm, rounded to the nearest integer. */
  private static int log2(double ratio) {
    return Math.getExponent(ratio * Math.sqrt(2));
  }
}
