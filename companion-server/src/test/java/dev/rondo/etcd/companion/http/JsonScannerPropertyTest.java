package dev.rondo.etcd.companion.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import dev.rondo.etcd.testing.parser.ParserContract;
import io.grpc.Status;
import io.grpc.StatusException;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compares the scanner with Gson in its strict mode. */
class JsonScannerPropertyTest extends ParserContract {
  @Override
  protected List<byte[]> samples() {
    return utf8(
        "{\"a\": [1, -0.5e+3, true, false, null],\r\n\t\"b\": {\"c\": {}, \"\": [[]]}}",
        "\"aü😀\\\"\\\\\\/\\b\\f\\n\\r\\t\\u00e4\\ud83d\\uDE00\"",
        "[0,10,2E-1]");
  }

  @Override
  protected void check(byte[] input) throws StatusException {
    var json = ByteString.copyFrom(input);
    if (json.size() > JsonScanner.MAX_WORD_BYTES) {
      isAccepted(json); // the limits of the two differ
      return;
    }
    Optional<List<String>> strings = stringsByGson(json);

    assertThat(isAccepted(json)).isEqualTo(strings.isPresent());
    var scanner = new JsonScanner(json);
    if (strings.isPresent() && scanner.peek() == '"') {
      assertThat(strings.get()).containsExactly(scanner.string().toStringUtf8());
    }
  }

  private static boolean isAccepted(ByteString json) {
    var scanner = new JsonScanner(json);
    try {
      scanner.skipValue();
      return scanner.peek() == JsonScanner.END;
    } catch (StatusException e) {
      assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
      return false;
    }
  }

  /** Returns the names, strings and numbers; empty unless the input is JSON of whole characters. */
  private static Optional<List<String>> stringsByGson(ByteString json) {
    // The space keeps Gson from skipping a byte order mark. Long numbers are cut, because Gson
    // refuses those that overflow to 0.
    String text = " " + json.toStringUtf8();
    var reader =
        new JsonReader(
            new StringReader(
                text.strip().startsWith("\"") ? text : text.replaceAll("(\\d{18})\\d+", "$1")));
    reader.setStrictness(Strictness.STRICT);
    reader.setNestingLimit(Integer.MAX_VALUE);
    List<String> strings = new ArrayList<>();
    try {
      while (reader.peek() != JsonToken.END_DOCUMENT) {
        switch (reader.peek()) {
          case BEGIN_ARRAY -> reader.beginArray();
          case END_ARRAY -> reader.endArray();
          case BEGIN_OBJECT -> reader.beginObject();
          case END_OBJECT -> reader.endObject();
          case NAME -> strings.add(reader.nextName());
          case STRING, NUMBER -> strings.add(reader.nextString());
          default -> reader.skipValue();
        }
      }
    } catch (IOException malformed) {
      return Optional.empty();
    }
    boolean isText = json.isValidUtf8() && strings.stream().allMatch(UTF_8.newEncoder()::canEncode);
    return isText ? Optional.of(strings) : Optional.empty();
  }
}
