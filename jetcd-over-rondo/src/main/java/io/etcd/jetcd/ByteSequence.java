package io.etcd.jetcd;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.nio.charset.Charset;

/** A key or a value: immutable bytes. */
public final class ByteSequence {
  /** No bytes. */
  public static final ByteSequence EMPTY = from(ByteString.EMPTY);

  /** A slash, with which namespaces usually end. */
  public static final ByteSequence NAMESPACE_DELIMITER = from(ByteString.copyFromUtf8("/"));

  private final ByteString bytes;

  private ByteSequence(ByteString bytes) {
    this.bytes = bytes;
  }

  /** Encodes {@code text}. */
  public static ByteSequence from(String text, Charset charset) {
    return new ByteSequence(ByteString.copyFrom(text, charset));
  }

  /** Wraps {@code bytes}. */
  public static ByteSequence from(ByteString bytes) {
    return new ByteSequence(requireNonNull(bytes, "bytes"));
  }

  /** Copies {@code bytes}. */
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

  /** Returns whether these bytes begin with {@code head}; false if that is null. */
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

  /** Returns the bytes from {@code start} on. */
  public ByteSequence substring(int start) {
    return new ByteSequence(bytes.substring(start));
  }

  /** Returns the bytes from {@code start} up to, but without, {@code end}. */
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

  /** Decodes the bytes. */
  public String toString(Charset charset) {
    return bytes.toString(charset);
  }

  /** Decodes the bytes as UTF-8. */
  @Override
  public String toString() {
    return bytes.toStringUtf8();
  }
}
