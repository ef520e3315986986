package dev.rondo.etcd.benchmarks.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Locale;

/**
 * An operation, the number of callers that repeat it, each on its own key, and the size of the
 * values.
 */
public record LoadShape(LoadOperation operation, int callers, int valueBytes) {

  /** What the callers do. Gets are linearizable. */
  public enum LoadOperation {
    PUT,
    GET;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns the key of a caller. The first caller has the number 0. */
  public static byte[] key(int caller) {
    return ("throughput/" + caller).getBytes(US_ASCII);
  }

  /** Returns the value of all keys. */
  public byte[] value() {
    return "v".repeat(valueBytes).getBytes(US_ASCII);
  }

  static LoadShape parse(String text) {
    String[] words = text.split(" ", -1);
    return new LoadShape(
        LoadOperation.valueOf(words[0].toUpperCase(Locale.ROOT)),
        Integer.parseInt(words[1]),
        Integer.parseInt(words[2]));
  }

  /** Returns the text that {@link #parse} reads, such as {@code put 64 100}. */
  @Override
  public String toString() {
    return operation + " " + callers + " " + valueBytes;
  }
}
