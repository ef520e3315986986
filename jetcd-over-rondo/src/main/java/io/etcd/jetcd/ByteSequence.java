package io.etcd.jetcd;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.nio.charset.Charset;

/** An immutable sequence of bytes, used for keys and values. */
public final class ByteSequence {
  /** The empty sequence. */
  public static final ByteSequence EMPTY = from(ByteString.EMPTY);

  /** A single slash, which is the usual last character of a namespace. */
  public static final ByteSequence NAMESPACE_DELIMITER = from(ByteString.copyFromUtf8("/"));

  private final ByteString bytes;

  private ByteSequence(ByteString bytes) {
    this.bytes = bytes;
  }

  /** Returns {@code text}, encoded in the given charset. */
  public static ByteSequence from(String text, Charset charset) {
    return new ByteSequence(ByteString.copyFrom(text, charset));
  }

  /** Returns a sequence that wraps {@code bytes} without copying them. */
  public static ByteSequence from(ByteString bytes) {
    return new ByteSequence(requireNonNull(bytes, "bytes"));
  }

  /** Returns a sequence with a copy of {@code bytes}. */
  public static ByteSequence from(byte[] bytes) {
    return new ByteSequence(ByteString.copyFrom(bytes));
  }

  /** Returns the number of bytes. */
  public int size() {
    return bytes.size();
  }

  /** Returns whether there are no bytes. */
  public boolean isEmpty() {
    return bytes.isEmpty();
  }

  /** Returns a copy of the bytes. */
  public byte[] getBytes() {
    return bytes.toByteArray();
  }

  /** Returns the bytes without copying them. jetcd itself does not have this method. */
  public ByteString toByteString() {
    return bytes;
  }

  /**
   * Returns whether this sequence begins with {@code head}. Returns false if {@code head} is null.
   */
  public boolean startsWith(ByteSequence head) {
    return head != null && bytes.startsWith(head.bytes);
  }

  /** Returns these bytes followed by {@code tail}. */
  public ByteSequence concat(ByteSequence tail) {
    return concat(tail.bytes);
  }

  /** Returns these bytes followed by {@code tail}. */
  public ByteSequence concat(ByteString tail) {
    return new ByteSequence(bytes.concat(tail));
  }

  /** Returns the bytes from the index {@code start} to the end. */
  public ByteSequence substring(int start) {
    return new ByteSequence(bytes.substring(start));
  }

  /**
   * Returns the bytes from the index {@code start} (inclusive) to the index {@code end}
   * (exclusive).
   */
  public ByteSequence substring(int start, int end) {
    return new ByteSequence(bytes.substring(start, end));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ByteSequence sequence && bytes.equals(sequence.bytes);
  }

  @Override
  public int hashCode() {
    return bytes.hashCode();
  }

  /** Decodes the bytes with the given charset. */
  public String toString(Charset charset) {
    return bytes.toString(charset);
  }

  /** Decodes the bytes as UTF-8. */
  @Override
  public String toString() {
    return bytes.toStringUtf8();
  }
}
