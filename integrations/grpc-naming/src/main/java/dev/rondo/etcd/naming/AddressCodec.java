package dev.rondo.etcd.naming;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Converts between a {@link ServiceAddress} and the JSON format of etcd's Go client, such as <code>
 * {"Op":0,"Addr":"10.0.0.7:8080","Metadata":null}</code>.
 */
final class AddressCodec implements Codec<ServiceAddress> {
  /** Parses entries. Unlike the lenient {@code JsonParser}, this adapter rejects invalid JSON. */
  private static final TypeAdapter<JsonElement> JSON = new Gson().getAdapter(JsonElement.class);

  /**
   * Limits the size of a registry entry. Every caller parses each entry, and the JSON tree can take
   * 40 times as much memory as the text.
   */
  private static final int MAX_BYTES = 256 * 1024;

  @Override
  public Bytes encode(ServiceAddress address) {
    if (address.host().matches("[0.:]+")) {
      throw new IllegalArgumentException(
          "host must be an address that callers can reach, but was " + address.host());
    }
    JsonObject metadata = new JsonObject();
    new TreeMap<>(address.metadata()).forEach(metadata::addProperty);
    JsonObject entry = new JsonObject();
    entry.addProperty("Op", 0); // 0 means "add" in Go; readers ignore this field
    entry.addProperty("Addr", address.hostAndPort());
    entry.add("Metadata", address.metadata().isEmpty() ? JsonNull.INSTANCE : metadata);
    return checkSize(Bytes.utf8(entry.toString())); // callers would skip a larger entry
  }

  private static Bytes checkSize(Bytes entry) {
    if (entry.size() > MAX_BYTES) {
      throw new IllegalArgumentException(
          "a registry entry, including its metadata, must be at most %s KiB, but was %s KiB"
              .formatted(MAX_BYTES / 1024, (entry.size() + 1023) / 1024));
    }
    return entry;
  }

  @Override
  public ServiceAddress decode(Bytes bytes) {
    // Go also ignores the case of field names.
    Map<String, JsonElement> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    parse(checkSize(bytes))
        .entrySet()
        .forEach(field -> fields.put(field.getKey(), field.getValue()));
    Map<String, String> metadata = new HashMap<>();
    if (fields.get("Metadata") instanceof JsonObject object) {
      object.entrySet().forEach(field -> metadata.put(field.getKey(), text(field.getValue())));
    }
    return ServiceAddress.parse(text(fields.getOrDefault("Addr", JsonNull.INSTANCE)), metadata);
  }

  private static JsonObject parse(Bytes bytes) {
    try (JsonReader reader = new JsonReader(new StringReader(bytes.utf8()))) {
      if (JSON.read(reader) instanceof JsonObject entry
          && reader.peek() == JsonToken.END_DOCUMENT) {
        return entry;
      }
    } catch (IOException e) {
      // Reported below, but without this cause, because Gson's message quotes parts of the entry,
      // which may contain secrets.
    }
    throw new IllegalArgumentException("an entry must be a JSON object");
  }

  private static String text(JsonElement value) {
    return value.isJsonPrimitive() ? value.getAsString() : value.toString();
  }
}
