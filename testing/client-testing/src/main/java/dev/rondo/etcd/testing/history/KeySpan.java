package dev.rondo.etcd.testing.history;

/**
 * The keys from {@code from}, inclusive, to {@code to}, exclusive. Keys are compared as strings,
 * which is etcd's order for ASCII keys.
 */
public record KeySpan(String from, String to) {
  /** Rejects a range that cannot contain a key. */
  public KeySpan {
    if (from.isEmpty() || from.compareTo(to) >= 0) {
      throw new IllegalArgumentException(
          "from must be a key below to, was '" + from + "' with to '" + to + "'");
    }
  }

  /** Returns the range of one key. */
  public static KeySpan one(String key) {
    return new KeySpan(key, key + '\0');
  }

  /** Returns the range of all keys that start with {@code prefix}. */
  public static KeySpan startingWith(String prefix) {
    int last = prefix.length() - 1;
    return new KeySpan(prefix, prefix.substring(0, last) + (char) (prefix.charAt(last) + 1));
  }

  @Override
  public String toString() {
    return to.equals(from + '\0') ? from : "[" + from + ", " + to + ")";
  }
}
