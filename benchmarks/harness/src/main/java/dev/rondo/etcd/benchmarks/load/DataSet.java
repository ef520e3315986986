package dev.rondo.etcd.benchmarks.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.rondo.etcd.benchmarks.OptionValues;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.IntStream;

/** The keys that a {@link Job} works on. Each data set has its own prefix. */
public record DataSet(KeyShape shape, int size, int valueBytes) {
  private static final int PODS_PER_NAMESPACE = 100;

  /** What follows the prefix in a key. */
  public enum KeyShape {
    /** A decimal number without leading zeros. */
    COUNTERS,
    UUIDS,
    /** A namespace and a pod name, as in Kubernetes. */
    PATHS
  }

  public String prefix() {
    return OptionValues.word(shape) + "-" + size + "-" + valueBytes + "/";
  }

  /** Returns a key without the prefix. Numbers beyond the size wrap around. */
  public String name(int number) {
    int index = number % size;
    String uuid = UUID.nameUUIDFromBytes(Integer.toString(index).getBytes(US_ASCII)).toString();
    return switch (shape) {
      case COUNTERS -> Integer.toString(index);
      case UUIDS -> uuid;
      case PATHS -> "team-" + index / PODS_PER_NAMESPACE + "/web-" + uuid.substring(0, 18);
    };
  }

  public String key(int number) {
    return prefix() + name(number);
  }

  public List<String> keys() {
    return IntStream.range(0, size).mapToObj(this::key).toList();
  }

  /** Returns the value of all keys. */
  public String value() {
    return "v".repeat(valueBytes);
  }

  /** Returns the keys in groups that fit into one transaction. */
  public List<List<String>> groups() {
    List<String> keys = keys();
    return IntStream.iterate(0, from -> from < size, from -> from + 128)
        .mapToObj(from -> keys.subList(from, Math.min(size, from + 128)))
        .toList();
  }

  /** Returns the number of distinct path segments that follow the prefix. */
  int children() {
    return shape == KeyShape.PATHS ? (size - 1) / PODS_PER_NAMESPACE + 1 : size;
  }

  /** Counts the children among {@code keys}, for a library that cannot list children. */
  public int childrenAmong(Collection<String> keys) {
    int start = prefix().length();
    return keys.stream()
        .map(key -> key.indexOf('/', start) < 0 ? key : key.substring(0, key.indexOf('/', start)))
        .distinct()
        .toList()
        .size();
  }

  /** Returns the words for a table. */
  public String description() {
    return String.format(Locale.ROOT, "%,d × %,d B", size, valueBytes);
  }
}
