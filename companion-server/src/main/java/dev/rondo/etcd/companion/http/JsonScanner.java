package dev.rondo.etcd.companion.http;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Set;

/** Reads the tokens of JSON in UTF-8, and accepts nothing beyond RFC 8259. */
final class JsonScanner {
  static final int END = -1;

  /** The longest number or name that is read. Longer ones would be copied several times. */
  static final int MAX_WORD_BYTES = 1024;

  /** How deep etcd lets arrays and objects be nested. */
  private static final int MAX_SKIPPED_DEPTH = 10_000;

  private static final Set<String> LITERALS = Set.of("true", "false", "null");

  private final ByteString text;
  private final ByteString.ByteIterator bytes;
  private int position = -1;
  private int current; // the byte at the position, or END

  JsonScanner(ByteString text) {
    this.text = text;
    this.bytes = text.iterator();
    advance();
  }

  private void advance() {
    position++;
    current = bytes.hasNext() ? Byte.toUnsignedInt(bytes.nextByte()) : END;
  }

  private int take() {
    int taken = current;
    advance();
    return taken;
  }

  /** Returns the first byte of the next token, or {@link #END}. */
  int peek() {
    while (current == ' ' || current == '\n' || current == '\r' || current == '\t') {
      advance();
    }
    return current;
  }

  /** Skips the next token if it is this one, and returns whether it was. */
  boolean skip(char token) {
    if (peek() != token) {
      return false;
    }
    advance();
    return true;
  }

  void expect(char token) throws StatusException {
    if (!skip(token)) {
      throw malformed();
    }
  }

  /** Reads what follows an element: a comma, for which it returns true, or {@code end}. */
  boolean hasMore(char end) throws StatusException {
    if (skip(',')) {
      return true;
    }
    expect(end);
    return false;
  }

  /** Reads the name of a field, and its colon. Returns an empty name for one that is too long. */
  String name() throws StatusException {
    var name = string();
    expect(':');
    return name.size() > MAX_WORD_BYTES ? "" : name.toStringUtf8();
  }

  /** Reads a number, {@code true}, {@code false} or {@code null}. */
  String word() throws StatusException {
    peek();
    var word = new StringBuilder();
    while (Character.isLetterOrDigit(current) || "+-.".indexOf(current) >= 0) {
      if (word.length() == MAX_WORD_BYTES) {
        throw invalid("the request has a number of more than " + MAX_WORD_BYTES + " characters");
      }
      word.append((char) take());
    }
    if (!LITERALS.contains(word.toString()) && !JsonScalars.isNumber(word)) {
      throw malformed();
    }
    return word.toString();
  }

  /** Reads a string. Without escapes it is not copied. */
  ByteString string() throws StatusException {
    expect('"');
    int start = position;
    while (current >= ' ' && current != '"' && current != '\\') {
      advance();
    }
    var plain = text.substring(start, position);
    var string = current == '\\' ? plain.concat(unescapedRest()) : plain;
    if (take() != '"' || !string.isValidUtf8()) {
      throw malformed();
    }
    return string;
  }

  private ByteString unescapedRest() throws StatusException {
    var rest = ByteString.newOutput();
    while (current >= ' ' && current != '"') {
      int next = take();
      if (next == '\\') {
        for (byte part : ByteString.copyFromUtf8(escaped())) {
          rest.write(part);
        }
      } else {
        rest.write(next);
      }
    }
    return rest.toByteString();
  }

  private String escaped() throws StatusException {
    return switch (take()) {
      case '"' -> "\"";
      case '\\' -> "\\";
      case '/' -> "/";
      case 'b' -> "\b";
      case 'f' -> "\f";
      case 'n' -> "\n";
      case 'r' -> "\r";
      case 't' -> "\t";
      case 'u' -> codePoint();
      default -> throw malformed();
    };
  }

  private String codePoint() throws StatusException {
    char first = hexChar();
    if (!Character.isSurrogate(first)) {
      return String.valueOf(first);
    }
    if (take() == '\\' && take() == 'u') {
      char second = hexChar();
      if (Character.isSurrogatePair(first, second)) {
        return new String(new char[] {first, second});
      }
    }
    throw malformed();
  }

  private char hexChar() throws StatusException {
    int value = 0;
    for (int i = 0; i < 4; i++) {
      if (!HexFormat.isHexDigit(current)) {
        throw malformed();
      }
      value = value << 4 | HexFormat.fromHexDigit(take());
    }
    return (char) value;
  }

  /** Checks and skips the value of a field. It needs no stack, however deep the value is. */
  void skipValue() throws StatusException {
    var isObject = new BitSet(); // for each level that is open
    int depth = 0;
    do {
      if (depth > 0 && isObject.get(depth)) {
        name();
      }
      int first = peek();
      if (skip('{') || skip('[')) {
        if (depth + 1 == MAX_SKIPPED_DEPTH) {
          throw tooDeep(MAX_SKIPPED_DEPTH);
        }
        if (!skip(first == '{' ? '}' : ']')) {
          isObject.set(++depth, first == '{');
          continue;
        }
      } else if (first == '"') {
        string();
      } else {
        word();
      }
      while (depth > 0 && !hasMore(isObject.get(depth) ? '}' : ']')) {
        depth--;
      }
    } while (depth > 0);
  }

  static StatusException malformed() {
    return invalid("the request body is not a valid JSON object");
  }

  static StatusException tooDeep(int levels) {
    return invalid("the request has more than " + levels + " levels of nesting");
  }

  static StatusException invalid(String description) {
    return Status.INVALID_ARGUMENT.withDescription(description).asException();
  }
}
