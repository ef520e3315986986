package dev.rondo.etcd.companion.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.rondo.etcd.companion.engine.RequestLimits;
import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.http.MemoryBudget.MemoryAccount;
import dev.rondo.etcd.wire.TxnRequest;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.StatusException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.BitSet;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages of a request body, in protobuf's JSON mapping. As in etcd, unknown fields are
 * ignored, a stream is a sequence of objects, and the body of a unary call may be empty.
 *
 * <p>A message needs many times the memory of its JSON, so each value is charged to the budget
 * before it is built.
 */
final class JsonRequests {
  /** Of one list, unless a transaction may have more operations. */
  private static final int MAX_ELEMENTS = 16 * 1024;

  /** How deep etcd lets arrays and objects be nested in a field that it ignores. */
  private static final int MAX_SKIPPED_DEPTH = 10_000;

  private static final int VALUE_BYTES = 96;

  /** A copy of the bytes, and up to two bytes for each character. */
  private static final long DECODING_FACTOR = 3;

  private final Message prototype;
  private final boolean isUnary;
  private final JsonReader json;
  private final MemoryAccount memory;
  private final int maxElements;
  private boolean started;

  JsonRequests(MethodDescriptor<Message, Message> rpc, IncomingRequest request) {
    var marshaller = (PrototypeMarshaller<Message>) rpc.getRequestMarshaller();
    this.prototype = requireNonNull(marshaller.getMessagePrototype());
    this.isUnary = rpc.getType().clientSendsOneMessage();
    this.json = newReader(request.body());
    this.memory = request.memory();
    this.maxElements = Math.max(MAX_ELEMENTS, request.limits().txnOps());
  }

  private static JsonReader newReader(ByteString body) {
    // The space keeps Gson from skipping a byte order mark, which etcd rejects.
    var bytes = ByteString.copyFromUtf8(" ").concat(body).newInput();
    var reader = new JsonReader(new InputStreamReader(bytes, UTF_8.newDecoder()));
    reader.setNestingLimit(Integer.MAX_VALUE); // message() and skipValue() have their own limits
    return reader;
  }

  /**
   * Returns the next message, or nothing at the end.
   *
   * @throws StatusException if it is malformed or too large; the description quotes nothing of the
   *     body
   */
  Optional<Message> next() throws StatusException {
    if (isUnary && started) {
      return Optional.empty();
    }
    try {
      if (isAtEnd()) {
        return isUnary ? Optional.of(prototype) : Optional.empty();
      }
      if (json.peek() != JsonToken.BEGIN_OBJECT) {
        throw malformed();
      }
      charge(VALUE_BYTES);
      return Optional.of(message(prototype.newBuilderForType(), 0));
    } catch (IOException e) {
      throw malformed(); // without the cause, which quotes the body
    }
  }

  private boolean isAtEnd() throws IOException {
    // Only a lenient reader goes on to a second object.
    json.setStrictness(started ? Strictness.LENIENT : Strictness.STRICT);
    started = true;
    try {
      return json.peek() == JsonToken.END_DOCUMENT;
    } catch (EOFException emptyBody) {
      return true;
    } finally {
      json.setStrictness(Strictness.STRICT);
    }
  }

  private void charge(long bytes) throws StatusException {
    if (!memory.takeForRequest(bytes)) {
      throw (isUnary ? MemoryBudget.NO_ROOM_FOR_REQUEST : MemoryBudget.NO_ROOM_FOR_STREAM)
          .asException();
    }
  }

  private Message message(Message.Builder builder, int depth) throws IOException, StatusException {
    if (depth > RequestLimits.MAX_MESSAGE_DEPTH) {
      throw tooDeep(RequestLimits.MAX_MESSAGE_DEPTH);
    }
    json.beginObject();
    var seen = new BitSet();
    while (json.hasNext()) {
      var field = find(builder, wellFormed(json.nextName()));
      if (field == null) {
        skipValue();
      } else if (seen.get(field.getIndex())) {
        throw invalid("the field " + field.getName() + " is given twice");
      } else {
        seen.set(field.getIndex());
        readField(builder, field, depth);
      }
    }
    json.endObject();
    return builder.build();
  }

  /** Checks and skips the value of an unknown field. Gson's method does not check strings. */
  private void skipValue() throws IOException, StatusException {
    int depth = 0;
    do {
      switch (json.peek()) {
        case BEGIN_ARRAY -> {
          json.beginArray();
          depth++;
        }
        case BEGIN_OBJECT -> {
          json.beginObject();
          depth++;
        }
        case END_ARRAY -> {
          json.endArray();
          depth--;
        }
        case END_OBJECT -> {
          json.endObject();
          depth--;
        }
        case NAME -> wellFormed(json.nextName());
        case STRING -> wellFormed(json.nextString());
        default -> json.skipValue();
      }
      if (depth == MAX_SKIPPED_DEPTH) {
        throw tooDeep(MAX_SKIPPED_DEPTH);
      }
    } while (depth > 0);
  }

  /** Rejects an unpaired surrogate, which Gson lets an escape sequence produce. */
  private static String wellFormed(String text) throws StatusException {
    if (text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
      throw malformed();
    }
    return text;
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
    if (json.peek() == JsonToken.NULL) {
      json.nextNull();
    } else if (field.isRepeated()) {
      readList(builder, field, depth);
    } else {
      checkOneof(builder, field);
      builder.setField(field, value(builder, field, depth));
    }
  }

  private static void checkOneof(Message.Builder builder, FieldDescriptor field)
      throws StatusException {
    var oneof = field.getContainingOneof();
    if (oneof != null && builder.hasOneof(oneof)) {
      var other = builder.getOneofFieldDescriptor(oneof).getName();
      throw invalid("the fields " + other + " and " + field.getName() + " exclude each other");
    }
  }

  private void readList(Message.Builder builder, FieldDescriptor field, int depth)
      throws IOException, StatusException {
    if (json.peek() != JsonToken.BEGIN_ARRAY) {
      throw mismatch(field);
    }
    json.beginArray();
    for (int count = 1; json.hasNext(); count++) {
      if (count > maxElements) {
        throw builder instanceof TxnRequest.Builder
            ? EtcdError.TOO_MANY_OPS.status().asException()
            : invalid(
                "the field " + field.getName() + " has more than " + maxElements + " elements");
      }
      builder.addRepeatedField(field, value(builder, field, depth));
    }
    json.endArray();
  }

  private Object value(Message.Builder builder, FieldDescriptor field, int depth)
      throws IOException, StatusException {
    charge(VALUE_BYTES);
    if (field.getType() == FieldDescriptor.Type.MESSAGE && json.peek() == JsonToken.BEGIN_OBJECT) {
      return message(builder.newBuilderForField(field), depth + 1);
    }
    if (field.getType() == FieldDescriptor.Type.BOOL && json.peek() == JsonToken.BOOLEAN) {
      return json.nextBoolean();
    }
    try {
      return switch (json.peek()) {
        case STRING -> fromString(field, json.nextString());
        case NUMBER -> fromNumber(field, json.nextString());
        default -> throw mismatch(field);
      };
    } catch (IllegalArgumentException wrongValue) {
      throw mismatch(field);
    }
  }

  private Object fromString(FieldDescriptor field, String string) throws StatusException {
    return switch (field.getType()) {
      case BYTES -> {
        charge(string.length());
        yield JsonScalars.bytes(string);
      }
      case STRING -> {
        charge(DECODING_FACTOR * string.length());
        yield wellFormed(string);
      }
      case INT64, UINT64 -> fromNumber(field, string);
      case ENUM -> known(field, field.getEnumType().findValueByName(string));
      default -> throw mismatch(field);
    };
  }

  private static Object fromNumber(FieldDescriptor field, String number) throws StatusException {
    return switch (field.getType()) {
      case INT64 -> Long.parseLong(JsonScalars.integer(number));
      case UINT64 -> Long.parseUnsignedLong(JsonScalars.integer(number));
      case ENUM ->
          known(
              field,
              field.getEnumType().findValueByNumber(Integer.parseInt(JsonScalars.integer(number))));
      default -> throw mismatch(field); // etcd's requests have no other numbers
    };
  }

  private static EnumValueDescriptor known(
      FieldDescriptor field, @Nullable EnumValueDescriptor constant) throws StatusException {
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

  private static StatusException malformed() {
    return invalid("the request body is not a valid JSON object");
  }

  private static StatusException tooDeep(int levels) {
    return invalid("the request has more than " + levels + " levels of nesting");
  }

  private static StatusException invalid(String description) {
    return Status.INVALID_ARGUMENT.withDescription(description).asException();
  }
}
