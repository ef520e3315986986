package dev.rondo.etcd.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;

/**
 * Decodes a text file, and removes the byte order mark and the trailing line breaks that editors
 * and shells add when they save one.
 */
public final class FileText {
  private static final char BYTE_ORDER_MARK = '\uFEFF';

  private FileText() {}

  /**
   * Decodes the content of {@code file} as UTF-8.
   *
   * @throws IllegalArgumentException if the content is not UTF-8 text
   */
  public static CharBuffer decode(Path file, ByteBuffer content) {
    return decode(file.toString(), content);
  }

  static CharBuffer decode(String name, ByteBuffer content) {
    try {
      CharBuffer text = UTF_8.newDecoder().decode(content);
      // ASCII letters in UTF-16 are also valid UTF-8, with a zero next to each letter.
      if (text.chars().anyMatch(letter -> letter == 0)) {
        throw notUtf8(name, " (it has NUL characters)");
      }
      return text;
    } catch (CharacterCodingException e) {
      throw notUtf8(name, "");
    }
  }

  private static IllegalArgumentException notUtf8(String name, String detail) {
    return new IllegalArgumentException(
        name + " is not UTF-8 text" + detail + ". Save the file as UTF-8");
  }

  /**
   * Returns a copy of {@code text} without a leading byte order mark and without trailing line
   * breaks. Spaces are kept, because they may be part of a password.
   */
  public static char[] trim(CharBuffer text) {
    int start = start(text);
    int end = end(text);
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

  /** Returns whether {@link #trim(CharBuffer)} would remove anything from {@code text}. */
  public static boolean isUntrimmed(CharSequence text) {
    return end(text) - start(text) < text.length();
  }

  private static int start(CharSequence text) {
    return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? 1 : 0;
  }

  private static int end(CharSequence text) {
    int end = text.length();
    while (end > 0 && (text.charAt(end - 1) == '\n' || text.charAt(end - 1) == '\r')) {
      end--;
    }
    return end;
  }
}
