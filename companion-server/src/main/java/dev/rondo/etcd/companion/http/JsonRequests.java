package dev.rondo.etcd.companion.http;

import static java.util.Objects.requireNonNull;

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
import io.grpc.StatusException;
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

  private static final int VALUE_BYTES = 96;

  /** A copy of the bytes, and up to two bytes for each character. */
  private static final long DECODING_FACTOR = 3;

  private final Message prototype;
  private final boolean isUnary;
  private final JsonScanner json;
  private final MemoryAccount memory;
  private final int maxElements;
  private boolean started;

  JsonRequests(MethodDescriptor<Message, Message> rpc, IncomingRequest request) {
    var marshaller = (PrototypeMarshaller<Message>) rpc.getRequestMarshaller();
    this.prototype = requireNonNull(marshaller.getMessagePrototype());
    this.isUnary = rpc.getType().clientSendsOneMessage();
    this.json = new JsonScanner(request.body());
    this.memory = request.memory();
    this.maxElements = Math.max(MAX_ELEMENTS, request.limits().txnOps());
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
    started = true;
    if (json.peek() == JsonScanner.END) {
      return isUnary ? Optional.of(prototype) : Optional.empty();
    }
    charge(VALUE_BYTES);
    return Optional.of(message(prototype.newBuilderForType(), 0));
  }

  private void charge(long bytes) throws StatusException {
    if (!memory.takeForRequest(bytes)) {
      throw (isUnary ? MemoryBudget.NO_ROOM_FOR_REQUEST : MemoryBudget.NO_ROOM_FOR_STREAM)
          .asException();
    }
  }

  private Message message(Message.Builder builder, int depth) throws StatusException {
    if (depth > RequestLimits.MAX_MESSAGE_DEPTH) {
      throw JsonScanner.tooDeep(RequestLimits.MAX_MESSAGE_DEPTH);
    }
    json.expect('{');
    var seen = new BitSet();
    for (boolean more = !json.skip('}'); more; more = json.hasMore('}')) {
      var field = find(builder, json.name());
      if (field == null) {
        json.skipValue();
      } else if (seen.get(field.getIndex())) {
        throw JsonScanner.invalid("the field " + field.getName() + " is given twice");
      } else {
        seen.set(field.getIndex());
        readField(builder, field, depth);
      }
    }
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
      throws StatusException {
    if (json.peek() == 'n') {
      json.skipValue(); // null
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
      throw JsonScanner.invalid(
          "the fields " + other + " and " + field.getName() + " exclude each other");
    }
  }

  private void readList(Message.Builder builder, FieldDescriptor field, int depth)
      throws StatusException {
    if (!json.skip('[')) {
      throw mismatch(field);
    }
    int count = 0;
    for (boolean more = !json.skip(']'); more; more = json.hasMore(']')) {
      if (++count > maxElements) {
        throw builder instanceof TxnRequest.Builder
            ? EtcdError.TOO_MANY_OPS.status().asException()
            : JsonScanner.invalid(
                "the field " + field.getName() + " has more than " + maxElements + " elements");
      }
      builder.addRepeatedField(field, value(builder, field, depth));
    }
  }

  private Object value(Message.Builder builder, FieldDescriptor field, int depth)
      throws StatusException {
    charge(VALUE_BYTES);
    if (field.getType() == FieldDescriptor.Type.MESSAGE && json.peek() == '{') {
      return message(builder.newBuilderForField(field), depth + 1);
    }
    if (json.peek() == '{' || json.peek() == '[') {
      throw mismatch(field);
    }
    try {
      return json.peek() == '"' ? fromString(field, json.string()) : fromWord(field, json.word());
    } catch (IllegalArgumentException wrongValue) {
      throw mismatch(field);
    }
  }

  private Object fromString(FieldDescriptor field, ByteString string) throws StatusException {
    return switch (field.getType()) {
      case BYTES -> {
        charge(string.size());
        yield JsonScalars.bytes(string);
      }
      case STRING -> {
        charge(DECODING_FACTOR * string.size());
        yield string.toStringUtf8();
      }
      case INT64, UINT64 -> fromWord(field, word(field, string));
      case ENUM -> known(field, field.getEnumType().findValueByName(word(field, string)));
      default -> throw mismatch(field);
    };
  }

  private static String word(FieldDescriptor field, ByteString string) throws StatusException {
    if (string.size() > JsonScanner.MAX_WORD_BYTES) {
      throw mismatch(field);
    }
    return string.toStringUtf8();
  }

  private static Object fromWord(FieldDescriptor field, String word) throws StatusException {
    return switch (field.getType()) {
      case INT64 -> Long.parseLong(JsonScalars.integer(word));
      case UINT64 -> Long.parseUnsignedLong(JsonScalars.integer(word));
      case ENUM ->
          known(
              field,
              field.getEnumType().findValueByNumber(Integer.parseInt(JsonScalars.integer(word))));
      case BOOL ->
          switch (word) {
            case "true" -> true;
            case "false" -> false;
            default -> throw mismatch(field);
          };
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
    return JsonScanner.invalid("the field " + field.getName() + " must be " + array + expected);
  }
}
