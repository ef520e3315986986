package dev.rondo.etcd.companion.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.rondo.etcd.companion.activity.RecordedCall;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Counts the calls and streams of each client in one frame. */
final class ClientCounts {
  /** Clients choose their own names, so all further ones share a row. */
  private static final int MAX_NAMES = 20;

  private static final String OTHERS = "(others)";

  private static final class ClientRow {
    int calls;
    int failed;
    int waiting;
    int streams;

    JsonObject toJson(String name) {
      var json = new JsonObject();
      json.addProperty("name", name);
      json.addProperty("calls", calls);
      json.addProperty("failed", failed);
      json.addProperty("waiting", waiting);
      json.addProperty("streams", streams);
      return json;
    }
  }

  private final Map<String, ClientRow> rows = new LinkedHashMap<>();

  private ClientCounts() {}

  static JsonArray toJson(
      List<MemberSnapshot> members, List<RecordedCall> ended, List<RecordedCall> waiting) {
    var counts = new ClientCounts();
    for (var call : ended) {
      var row = counts.row(call.client());
      row.calls++;
      row.failed += call.isOk() ? 0 : 1;
    }
    waiting.forEach(call -> counts.row(call.client()).waiting++);
    for (var member : members) {
      member.streams().forEach((client, streams) -> counts.row(client).streams += streams);
    }
    var json = new JsonArray();
    counts.rows.forEach((name, row) -> json.add(row.toJson(name)));
    return json;
  }

  private ClientRow row(String client) {
    var name = rows.size() < MAX_NAMES || rows.containsKey(client) ? client : OTHERS;
    return rows.computeIfAbsent(name, first -> new ClientRow());
  }
}
