package dev.rondo.etcd.api;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.internal.KeyText;

/**
 * A key with its value and metadata, as etcd stored them at a particular revision. Reads, watch
 * events and caches return keys in this form. Immutable and thread-safe.
 *
 * <pre>{@code
 * kv.put("orders/17", "paid");
 * KeyValue found = kv.get("orders/17").orElseThrow();
 * String state = found.value().utf8();
 * Revision lastChange = found.modRevision();
 * }</pre>
 *
 * @param key the key
 * @param value the value; empty if the request asked for keys only
 * @param createRevision the revision at which the key was created. If the key was deleted and
 *     created again, this is the most recent creation.
 * @param modRevision the revision at which the key was last changed
 * @param version the number of times that the key has been written since it was created; 1 for a
 *     new key
 * @param lease the lease that the key is attached to, or {@link LeaseId#NONE}
 */
public record KeyValue(
    Bytes key,
    Bytes value,
    Revision createRevision,
    Revision modRevision,
    long version,
    LeaseId lease) {
  /**
   * Decodes the value with {@code codec}.
   *
   * @throws DecodingException if {@code codec} throws an exception or returns null. The exception
   *     includes the key and its {@link #modRevision}.
   */
  public <T> T value(Codec<T> codec) {
    requireNonNull(codec, "codec");
    return DecodingException.decode(codec, value, this);
  }

  /**
   * Returns a description of all components. It shows the key as text, but only the size of the
   * value, because the value may be a secret. To get the value as text, call {@code
   * value().utf8()}.
   */
  @Override
  public String toString() {
    return "KeyValue[key=%s, value=%s, createRevision=%s, modRevision=%s, version=%s, lease=%s]"
        .formatted(KeyText.of(key), value, createRevision, modRevision, version, lease);
  }
}
