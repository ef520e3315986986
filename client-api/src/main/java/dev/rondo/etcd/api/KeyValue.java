package dev.rondo.etcd.api;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.internal.KeyText;

/**
 * A key and its value at some revision.
 *
 * @param key the key
 * @param value the value; empty if the request was for keys only
 * @param createRevision the revision at which the key was last created
 * @param modRevision the revision at which the key was last changed
 * @param version how often the key was written since its creation, counted from 1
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
   * Decodes the value.
   *
   * @throws DecodingException if {@code codec} fails; the exception has the key and its revision
   */
  public <T> T value(Codec<T> codec) {
    requireNonNull(codec, "codec");
    return DecodingException.decode(codec, value, this);
  }

  /**
   * Returns all components, with the key as text and only the size of the value, which may be a
   * secret. {@code value().utf8()} returns the value as text.
   */
  @Override
  public String toString() {
    return "KeyValue[key=%s, value=%s, createRevision=%s, modRevision=%s, version=%s, lease=%s]"
        .formatted(KeyText.of(key), value, createRevision, modRevision, version, lease);
  }
}
