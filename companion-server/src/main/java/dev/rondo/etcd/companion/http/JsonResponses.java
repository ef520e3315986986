package dev.rondo.etcd.companion.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.stream.JsonWriter;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;

/**
 * Prints messages in protobuf's JSON mapping, as etcd does: with the field names of the {@code
 * .proto} files, and without default values.
 */
final class JsonResponses {
  private JsonResponses() {}

  static ByteString print(Message message) {
    var bytes = ByteString.newOutput();
    try (var json = new JsonWriter(new BufferedWriter(new OutputStreamWriter(bytes, UTF_8)))) {
      writeMessage(json, message);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write to memory", e);
    }
    return bytes.toByteString();
  }

  private static void writeMessage(JsonWriter json, Message message) throws IOException {
    json.beginObject();
    for (var present : message.getAllFields().entrySet()) {
      var field = present.getKey();
      json.name(field.getName());
      if (present.getValue() instanceof List<?> elements) {
        json.beginArray();
        for (var element : elements) {
          writeValue(json, field, element);
        }
        json.endArray();
      } else {
        writeValue(json, field, present.getValue());
      }
    }
    json.endObject();
  }

  private static void writeValue(JsonWriter json, FieldDescriptor field, Object value)
      throws IOException {
    switch (field.getType()) {
      case MESSAGE -> writeMessage(json, (Message) value);
      case BYTES ->
          json.value(Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()));
      case BOOL -> json.value((boolean) value);
      case UINT32 -> json.value(Integer.toUnsignedLong((int) value));
      case UINT64 -> json.value(Long.toUnsignedString((long) value));
      default -> json.value(value.toString()); // strings, enums and int64
    }
  }
}
