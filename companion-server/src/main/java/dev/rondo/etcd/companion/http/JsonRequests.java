package dev.rondo.etcd.companion.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.StatusException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages of a request body, in protobuf's JSON mapping. As in etcd, unknown fields are
 * ignored, a stream is a sequence of objects, and the body of a unary call may be empty.
 */
final class JsonRequests {
  /** Protobuf's own limit. */
  private static final int MAX_DEPTH = 100;

  private final Message prototype;
  private final boolean isUnary;
  private final JsonReader json;
  private boolean started;

  JsonRequests(MethodDescriptor<Message, Message> rpc, ByteString body) {
    var marshaller = (PrototypeMarshaller<Message>) rpc.getRequestMarshaller();
    this.prototype = requireNonNull(marshaller.getMessagePrototype());
    this.isUnary = rpc.getType().clientSendsOneMessage();
    this.json = new JsonReader(new InputStreamReader(body.newInput(), UTF_8));
  }

  /**
   * Returns the next message, or nothing at the end.
   *
   * @throws StatusException if it is malformed; the description quotes nothing of the body
   */
  Optional<Message> next() throws StatusException {
    if (isUnary && started) {
      return Optional.empty();
    }
    started = true;
    try {
      if (isAtEnd()) {
        return isUnary ? Optional.of(prototype) : Optional.empty();
      }
      return Optional.of(message(prototype.newBuilderForType(), 0));
    } catch (IOException | IllegalStateException | NumberFormatException e) {
      throw invalid("the request body is not a valid JSON object");
    }
  }

  /** Only a lenient reader looks beyond the first object. */
  @SuppressWarnings("deprecation") // applications may bring a Gson without setStrictness
  private boolean isAtEnd() throws IOException {
    json.setLenient(true);
    try {
      return json.peek() == JsonToken.END_DOCUMENT;
    } catch (EOFException blank) {
      return true;
    } finally {
      json.setLenient(false);
    }
  }

  private Message message(Message.Builder builder, int depth) throws IOException, StatusException {
    if (depth > MAX_DEPTH) {
      throw invalid("the request has more than " + MAX_DEPTH + " levels");
    }
    json.beginObject();
    while (json.hasNext()) {
      var field = find(builder, json.nextName());
      if (field == null || json.peek() == JsonToken.NULL) {
        json.skipValue();
      } else {
        readField(builder, field, depth);
      }
    }
    json.endObject();
    return builder.build();
  }

  private static @Nullable FieldDescriptor find(Message.Builder builder, String name) {
    for (var field : builder.getDescriptorForType().getFields()) {
      if (field.getName().equals(name) || field.getJsonName().equals(name)) {
        return field;
      }
    }
    return null;
  }

  private void readField(Message.Builder builder, FieldDescriptor field, int depth)
      throws IOException, StatusException {
    try {
      if (field.isRepeated()) {
        json.beginArray();
        while (json.hasNext()) {
          builder.addRepeatedField(field, value(builder, field, depth));
        }
        json.endArray();
      } else {
        builder.setField(field, value(builder, field, depth));
      }
    } catch (IllegalArgumentException | IllegalStateException wrongType) {
      throw mismatch(field);
    }
  }

  private Object value(Message.Builder builder, FieldDescriptor field, int depth)
      throws IOException, StatusException {
    return switch (field.getType()) {
      case MESSAGE -> message(builder.newBuilderForField(field), depth + 1);
      case BYTES -> fromBase64(string(field));
      case STRING -> string(field);
      case BOOL -> json.nextBoolean();
      case INT64 -> Long.parseLong(json.nextString());
      case UINT64 -> Long.parseUnsignedLong(json.nextString());
      case ENUM -> constant(field);
      default -> throw mismatch(field); // etcd's requests have no other types
    };
  }

  /** Accepts both alphabets, and the line breaks that the command {@code base64} writes. */
  private static ByteString fromBase64(String text) {
    var standard = text.replace('-', '+').replace('_', '/').replace("\n", "").replace("\r", "");
    return ByteString.copyFrom(Base64.getDecoder().decode(standard));
  }

  private String string(FieldDescriptor field) throws IOException, StatusException {
    if (json.peek() != JsonToken.STRING) {
      throw mismatch(field);
    }
    return json.nextString();
  }

  private EnumValueDescriptor constant(FieldDescriptor field) throws IOException, StatusException {
    var constant =
        json.peek() == JsonToken.NUMBER
            ? field.getEnumType().findValueByNumber(json.nextInt())
            : field.getEnumType().findValueByName(json.nextString());
    if (constant == null) {
      throw mismatch(field);
    }
    return constant;
  }

  private static StatusException mismatch(FieldDescriptor field) {
    var expected =
        switch (field.getType()) {
          case MESSAGE -> "an object";
          case BYTES -> "a string in Base64";
          case STRING -> "a string";
          case BOOL -> "true or false";
          case ENUM -> "one of " + field.getEnumType().getValues();
          default -> "an integer of 64 bits";
        };
    var array = field.isRepeated() ? "an array, each element " : "";
    return invalid("the field " + field.getName() + " must be " + array + expected);
  }

  private static StatusException invalid(String description) {
    return Status.INVALID_ARGUMENT.withDescription(description).asException();
  }
}
