package dev.rondo.etcd.api.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Formats keys for messages and for {@code toString} methods. A key can contain arbitrary bytes,
 * but the result is always one line of printable text with a limited length.
 */
public final class KeyText {
  private static final int MAX_BYTES = 200;
  private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");

  private KeyText() {}

  /**
   * Returns {@code key} in double quotes. Quotes, backslashes, control characters and bytes that
   * are not valid UTF-8 are escaped as in a Go string literal. A key of more than 200 bytes is
   * truncated, and followed by its full size.
   *
   * @param <B> always {@code Bytes}. It is a type parameter because {@code Bytes} depends on this
   *     package, so this package must not depend on {@code Bytes}.
   */
  public static <B extends Comparable<B>> String of(B key) {
    byte[] bytes = BytesAccess.of(key).unwrap(key);
    String text = '"' + escaped(ByteBuffer.wrap(bytes, 0, Math.min(bytes.length, MAX_BYTES))) + '"';
    return bytes.length > MAX_BYTES ? text + "... (" + bytes.length + " bytes)" : text;
  }

  /** Returns whether {@code key} is valid UTF-8. */
  public static <B extends Comparable<B>> boolean isText(B key) {
    byte[] bytes = BytesAccess.of(key).unwrap(key);
    return Arrays.equals(new String(bytes, UTF_8).getBytes(UTF_8), bytes);
  }

  private static String escaped(ByteBuffer bytes) {
    StringBuilder text = new StringBuilder();
    CharsetDecoder decoder = UTF_8.newDecoder();
    CharBuffer decoded = CharBuffer.allocate(bytes.remaining());
    while (bytes.hasRemaining()) {
      boolean isMalformed = decoder.decode(bytes, decoded.clear(), true).isError();
      decoded.flip().codePoints().forEach(character -> text.append(escaped(character)));
      if (isMalformed) {
        ESCAPES.formatHex(text, new byte[] {bytes.get()});
      }
    }
    return text.toString();
  }

  private static String escaped(int character) {
    String text = Character.toString(character);
    return switch (character) {
      case '"', '\\' -> "\\" + text;
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> isPrintable(character) ? text : ESCAPES.formatHex(text.getBytes(UTF_8));
    };
  }

  private static boolean isPrintable(int character) {
    return switch (Character.getType(character)) {
      case Character.CONTROL, Character.FORMAT, Character.PRIVATE_USE, Character.UNASSIGNED ->
          false;
      default -> character == ' ' || !Character.isSpaceChar(character);
    };
  }
}
