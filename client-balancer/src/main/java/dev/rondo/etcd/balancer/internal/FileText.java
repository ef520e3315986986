package dev.rondo.etcd.balancer.internal;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;

/**
 * Handles the byte order marks and trailing line breaks that editors and shells add when they save
 * a text file, such as a password file.
 */
public final class FileText {
  private static final char BYTE_ORDER_MARK = '\uFEFF';

  private FileText() {}

  /**
   * Returns UTF-16 if {@code content} starts with a UTF-16 byte order mark, and otherwise UTF-8.
   */
  public static Charset charset(byte[] content) {
    if (content.length < Character.BYTES) {
      return UTF_8;
    }
    char first = ByteBuffer.wrap(content).getChar();
    boolean isMarked = first == BYTE_ORDER_MARK || Character.reverseBytes(first) == BYTE_ORDER_MARK;
    return isMarked ? UTF_16 : UTF_8;
  }

  /**
   * Returns a copy of {@code text} without a leading byte order mark and without trailing line
   * breaks. Spaces are kept, because they may be part of a password.
   */
  public static char[] trim(CharBuffer text) {
    int start = !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? 1 : 0;
    int end = text.length();
    while (end > start && (text.charAt(end - 1) == '\n' || text.charAt(end - 1) == '\r')) {
      end--;
    }
    char[] trimmed = new char[end - start];
    text.subSequence(start, end).get(trimmed);
    return trimmed;
  }

  /** See {@link #trim(CharBuffer)}. */
  public static String trim(String text) {
    return new String(trim(CharBuffer.wrap(text)));
  }

  /**
   * Returns {@code text} without a leading byte order mark and without leading or trailing white
   * space.
   */
  public static String strip(String text) {
    return trim(text).strip();
  }
}
