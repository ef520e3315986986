package dev.rondo.etcd.companion.http;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Prints a message in protobuf's JSON mapping, as etcd does: with the field names of the {@code
 * .proto} files, and without default values. It prints one piece at a time, because the JSON of a
 * whole store does not fit in the heap beside the store.
 */
final class JsonPrinter {
  static final int PIECE_BYTES = 16 * 1024;

  /** A multiple of three, so that only the last slice of a value has padding. */
  private static final int SLICE_BYTES = 3 * 1024;

  private final Deque<Runnable> steps = new ArrayDeque<>(); // what remains, the next step first
  private StringBuilder piece = new StringBuilder();

  JsonPrinter(String prefix, Message message, String suffix) {
    steps.push(() -> piece.append(suffix));
    piece.append(prefix);
    steps.push(() -> printMessage(message));
  }

  boolean hasNext() {
    return !steps.isEmpty();
  }

  /** Returns the next piece, of about {@link #PIECE_BYTES}. */
  ByteString next() {
    while (hasNext() && piece.length() < PIECE_BYTES) {
      steps.pop().run();
    }
    var text = piece.toString();
    piece = new StringBuilder();
    return ByteString.copyFromUtf8(text);
  }

  private void printMessage(Message message) {
    piece.append('{');
    printAll(
        message.getAllFields().entrySet().iterator(),
        present -> printField(present.getKey(), present.getValue()),
        "",
        '}');
  }

  private void printField(FieldDescriptor field, Object value) {
    piece.append('"').append(field.getName()).append("\":");
    if (value instanceof List<?> elements) {
      piece.append('[');
      printAll(elements.iterator(), element -> printValue(field, element), "", ']');
    } else {
      printValue(field, value);
    }
  }

  /** Prints the next element, and leaves a step for the others. */
  private <T> void printAll(Iterator<T> rest, Consumer<T> printer, String separator, char end) {
    if (rest.hasNext()) {
      piece.append(separator);
      steps.push(() -> printAll(rest, printer, ",", end));
      printer.accept(rest.next());
    } else {
      piece.append(end);
    }
  }

  private void printValue(FieldDescriptor field, Object value) {
    switch (field.getType()) {
      case MESSAGE -> steps.push(() -> printMessage((Message) value));
      case BYTES -> {
        piece.append('"');
        printBytes((ByteString) value, 0);
      }
      case BOOL -> piece.append(value);
      case UINT32 -> piece.append(Integer.toUnsignedLong((int) value));
      case UINT64 -> piece.append('"').append(Long.toUnsignedString((long) value)).append('"');
      case STRING -> piece.append(new JsonPrimitive((String) value));
      default -> piece.append('"').append(value).append('"'); // enums and int64
    }
  }

  private void printBytes(ByteString value, int from) {
    int to = Math.min(from + SLICE_BYTES, value.size());
    piece.append(Base64.getEncoder().encodeToString(value.substring(from, to).toByteArray()));
    if (to < value.size()) {
      steps.push(() -> printBytes(value, to));
    } else {
      piece.append('"');
    }
  }
}
