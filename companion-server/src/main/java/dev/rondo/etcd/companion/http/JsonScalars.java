package dev.rondo.etcd.companion.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.regex.Pattern;

/** Converts integers and bytes as etcd's gateway does. */
final class JsonScalars {
  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?");
  private static final int MAX_DIGITS = 20;

  /** Limits the text of a number, because the time to parse it grows quadratically. */
  private static final int MAX_LENGTH = 1024;

  private JsonScalars() {}

  /**
   * Returns the sign and the digits of a number without a fraction, such as {@code 30.0} or {@code
   * 3e1}.
   *
   * @throws IllegalArgumentException if the text is no such number, or has too many digits for 64
   *     bits
   */
  static String integer(String text) {
    if (text.length() > MAX_LENGTH || !NUMBER.matcher(text).matches()) {
      throw new IllegalArgumentException("not a number");
    }
    var number = new BigDecimal(text);
    if (number.signum() != 0 && number.precision() - (long) number.scale() > MAX_DIGITS) {
      throw new IllegalArgumentException("too many digits");
    }
    var integer = number.stripTrailingZeros();
    if (integer.scale() > 0) {
      throw new IllegalArgumentException("a fraction");
    }
    return integer.toPlainString();
  }

  /**
   * Decodes Base64 in one of its two alphabets. etcd expects padding if and only if the length of
   * the text is a multiple of four. It skips line ends, but counts them in that length.
   *
   * @throws IllegalArgumentException if etcd refuses the text
   */
  static ByteString bytes(String text) {
    var symbols = text.getBytes(ISO_8859_1);
    int length = 0;
    boolean isUrlSafe = false;
    for (byte symbol : symbols) {
      if (symbol != '\r' && symbol != '\n') {
        symbols[length++] = symbol;
        isUrlSafe |= symbol == '-' || symbol == '_';
      }
    }
    boolean hasPadding = length > 0 && symbols[length - 1] == '=';
    if (symbols.length % 4 == 0 ? length % 4 != 0 : hasPadding) {
      throw new IllegalArgumentException("wrong padding");
    }
    var decoder = isUrlSafe ? Base64.getUrlDecoder() : Base64.getDecoder();
    var decoded = decoder.decode(ByteBuffer.wrap(symbols, 0, length));
    return UnsafeByteOperations.unsafeWrap(decoded);
  }
}
